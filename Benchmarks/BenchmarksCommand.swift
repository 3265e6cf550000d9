import Glibc

/// The program `benchmarks`, behind `make bench`.
@main
enum BenchmarksCommand {
  @MainActor
  static func main() async {
    do {
      let options = try Options(arguments: Array(CommandLine.arguments.dropFirst()))
      if options.wantsHelp {
        print(Options.help)
      } else {
        Progress.tell(options.forecast)
        try await measureAndPrint(options)
      }
    } catch {
      Progress.tell("benchmarks: \(error)")
      exit(error is OptionsError ? 2 : 1)
    }
  }

  @MainActor
  private static func measureAndPrint(_ options: Options) async throws {
    func show(_ report: Report) throws { print(options.wantsJSON ? try report.json() : report.table()) }
    do {
      try show(await report(options, progress: Progress(isOn: true)))
    } catch let incomplete as IncompleteReport {
      try show(incomplete.report)
      throw incomplete
    }
  }

  /// Measures what `options` select. A benchmark that fails does not stop the others.
  @MainActor
  static func report(_ options: Options, progress: Progress) async throws -> Report {
    #if !NODE_BENCHMARKS
      let missing = ["rival", "year", "node", "market", "streams", "resume", "serve", "speed", "team"]
      if missing.contains(where: options.selection.includes(section:)) { throw MissingSection() }
    #endif
    var rows: [Row] = []
    var failures: [String] = []
    for part in options.selection.parts {
      var narrowed = options
      narrowed.selection = part
      for section in sections(narrowed) where part.includes(section: section.name) {
        do {
          rows += try await section.measure(progress: progress)
        } catch {
          failures.append("\(part.benchmarks[0].name) failed: \(error)")
          progress(failures[failures.count - 1])
        }
      }
    }
    let report = Report(rows: rows, footer: options.footer)
    guard failures.isEmpty else { throw IncompleteReport(report: report, failures: failures) }
    return report
  }

  /// All sections, in the order of the report.
  static func sections(_ options: Options) -> [any Section] {
    var sections: [any Section] = [
      BookSection(options: options), ReplaySection(options: options), VerifySection(options: options),
    ]
    #if NODE_BENCHMARKS
      sections += [
        RivalSection(options: options), YearSection(options: options), NodeSection(options: options),
        MarketSection(options: options),
        StreamsSection(options: options),
        ResumeSection(options: options), ServeSection(options: options), SpeedSection(options: options),
        TeamSection(options: options),
      ]
    #endif
    return sections
  }
}

/// The rows of the benchmarks that have worked, and why the others have not.
struct IncompleteReport: Error, CustomStringConvertible {
  let report: Report
  let failures: [String]

  var description: String { failures.joined(separator: "\n") }
}

#if !NODE_BENCHMARKS
  /// The node's rows were selected, and this program was built without them.
  struct MissingSection: Error, CustomStringConvertible {
    let description = "the node's rows need the whole package; P2PNODE_ONLY=core leaves that out, make bench does not"
  }
#endif
