/// What the command line asks for.
struct Options: Sendable {
  /// Whether the report is one JSON document rather than a table.
  var wantsJSON = false
  /// Whether the options are to be explained, and nothing measured.
  var wantsHelp = false
  /// What is measured.
  var selection = Selection()
  /// How often each workload is run.
  var runs = 2
  /// The seed of all streams.
  var seed: UInt64 = 1
  /// How large the workloads are.
  var scale = Scale.full
  /// How large the reference market is.
  var market = MarketScale.full
  /// The directory with `network-v3.json` and `data`.
  var testnetDirectory = "Testnet"
  /// The node's program; nil for the one beside this program.
  var nodeBinary: String?
  /// The program of an earlier version, which is the floor of `node/few-renters`.
  var baselineBinary: String?

  /// The options as the report's last line names them.
  var footer: String {
    let sizes = market == .full ? "" : ", not the reference market's sizes"
    return "seed \(seed), \(runs) runs" + (scale == .full ? sizes : ", small workloads: no measurement")
  }

  /// What the program says before it begins.
  var forecast: String {
    guard scale == .full, market == .full else { return "The duration of these sizes is not known." }
    let seconds = selection.benchmarks.reduce(0) { $0 + $1.seconds(forRuns: runs) }
    return "This takes about \(seconds / 60 + 1) min on two fast cores. Other work on the machine distorts the results."
  }

  /// What `--help` prints.
  static let help = """
    usage: make bench ARGS="OPTIONS"

      --only NAME,...   measure these sections (book, replay, verify, rival, year, node, market, streams, resume, serve,
                        speed, team) or workloads (book/rectangle) and nothing else; without it, all but these:
                        \(Benchmark.all.filter { !$0.isDefault }.map(\.name).joined(separator: ", "))
      --replay          the same as --only replay: the real offers and a week of the real demand
      --runs N          run each workload N times, in turn with the others; 1 to 100, 2 without it
      --quick           small workloads, to see that everything works: its numbers say nothing
      --market N=V,...  other sizes for the market; without it providers=2000,leases=5000,members=15000,trades=50000,
                        growth=10 (times the history),flood=20000 (keys),
                        unusable=300 (offers),racers=50 (in market/race),homes=1000 (in market/server),
                        in seconds idle=30,steady=5,limit=600, and in market/traffic nodes=32,minutes=24
      --seed N          the seed of all streams; 1 without it
      --testnet DIR     where network-v3.json and data are, for the replay; Testnet without it
      --node FILE       the node's program; without it p2pnode, in the directory of this program
      --baseline FILE   the program of an earlier version, as the floor of node/few-renters
      --json            one JSON document on standard output: {"rows":[{"name","value","unit","floor","ratio","target",
                        "met"}]}
      --help            this

    A value that is a time is the minimum over the runs. The floor is a plain reference in the same run, the ratio value
    divided by floor. docs/internals/MEASUREMENTS.md says what each row is.
    """

  init() {}

  /// Reads the arguments after the program's name.
  init(arguments: [String]) throws(OptionsError) {
    var rest = arguments[...]
    var marketSizes: [String] = []
    while let option = rest.popFirst() {
      switch option {
      case "--json": wantsJSON = true
      case "--help", "-h": wantsHelp = true
      case "--quick": scale = .quick
      case "--market": marketSizes.append(try Self.value(of: option, from: &rest, allowed: "NAME=N,..."))
      case "--replay": selection = try Selection("replay")
      case "--only": selection = try Selection(Self.value(of: option, from: &rest, allowed: Selection.allowed))
      case "--runs": runs = Int(try Self.number(of: option, from: &rest, in: 1...100))
      case "--seed": seed = try Self.number(of: option, from: &rest, in: 0...UInt64.max)
      case "--node": nodeBinary = try Self.value(of: option, from: &rest, allowed: "a file")
      case "--baseline": baselineBinary = try Self.value(of: option, from: &rest, allowed: "a file")
      case "--testnet": testnetDirectory = try Self.value(of: option, from: &rest, allowed: "a directory")
      default: throw OptionsError(option: option, value: nil, allowed: "the options that --help lists")
      }
    }
    if scale == .quick { market = .quick }
    try market.apply(marketSizes.joined(separator: ","))
  }

  private static func value(
    of option: String, from rest: inout ArraySlice<String>, allowed: String
  ) throws(OptionsError) -> String {
    guard let value = rest.popFirst() else { throw OptionsError(option: option, value: "", allowed: allowed) }
    return value
  }

  private static func number(
    of option: String, from rest: inout ArraySlice<String>, in range: ClosedRange<UInt64>
  ) throws(OptionsError) -> UInt64 {
    let allowed = "a whole number from \(range.lowerBound) to \(range.upperBound)"
    let text = try value(of: option, from: &rest, allowed: allowed)
    guard let number = UInt64(text), range.contains(number) else {
      throw OptionsError(option: option, value: text, allowed: allowed)
    }
    return number
  }
}

/// Why the command line is refused.
struct OptionsError: Error, Equatable, CustomStringConvertible {
  /// The option.
  let option: String
  /// Its value; nil for an unknown option.
  let value: String?
  /// What is allowed.
  let allowed: String

  var description: String {
    switch value {
    case nil: "\(option) is unknown; allowed: \(allowed)"
    case ""?: "\(option) has no value; allowed: \(allowed)"
    case let value?: "\(option) is \(value); allowed: \(allowed)"
    }
  }
}
