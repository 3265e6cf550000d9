import Foundation
import Market

/// The files that evidence can be. The page has the whole document in it. `verify` takes that out, writes the page again
/// and compares the two, so the layout is part of the format.
public enum EvidenceFormat: String, CaseIterable, Sendable {
  case json, html

  /// Stands before the document in a page, which follows as JSON in Base64.
  private static let mark = EvidenceVersion.first.rawValue + ":"
  private static let chartWidth = 600
  private static let chartHeight = 120

  /// The file, without a line break at its end.
  public func text(_ evidence: EvidenceDocument) throws -> String {
    self == .json ? try NodeJSON.text(evidence, layout: .pretty) : try Self.page(evidence)
  }

  /// The evidence in a file, and whether the file shows just what that says; nil when the file is something else.
  public static func read(_ file: [UInt8]) throws -> (evidence: EvidenceDocument, isUnchanged: Bool)? {
    let bytes = PlainText.utf8(file)
    if bytes.first == UInt8(ascii: "{") {
      struct Head: Decodable { let format: String }
      let format = (try? NodeJSON.decode(Head.self, from: bytes))?.format
      guard format.flatMap(EvidenceVersion.init) != nil else { return nil }
      return (try NodeJSON.decodeStrictly(EvidenceDocument.self, from: Array(bytes)), true)
    }
    guard bytes.starts(with: "<!doctype".utf8) else { return nil }
    let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }
    guard let line = lines.first(where: { $0.starts(with: mark.utf8) }) else { return nil }
    let evidence: EvidenceDocument = try NodeJSON.decode(
      from: Data(base64Encoded: Data(line.dropFirst(mark.count))) ?? Data())
    return (evidence, Array(try page(evidence).utf8).split(separator: 0x0A) == lines)
  }

  private static func escaped(_ text: String) -> String {
    let printable: [Unicode.Scalar] = text.unicodeScalars.map { $0.isUnprintable ? "\u{FFFD}" : $0 }
    return IssuedText.html(printable, escaping: "<>&\"")
  }

  private static func page(_ evidence: EvidenceDocument) throws -> String {
    let summary = evidence.summary ?? EvidenceSummary(title: "Evidence", currency: evidence.currency)
    let sections = summary.sections.enumerated().map { index, section in
      let rows = section.rows.map { "<tr><th>\(escaped($0.name))</th><td>\(escaped($0.value))</td></tr>" }
      let figures = index == 0 ? signedCharts(summary) : index == 1 ? statedCharts(summary) : []
      return (["<h2>\(escaped(section.title))</h2>", "<table>"] + rows + ["</table>"] + figures).joined(separator: "\n")
    }
    return """
      <!doctype html>
      <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
      <title>\(escaped(summary.title))</title>
      <style>body{font:15px/1.5 sans-serif;max-width:44em;margin:2em auto;padding:0 1em;color:#1c2330}h1{font-size:1.4em}
      table{border-collapse:collapse;width:100%}th,td{border-bottom:1px solid #d8dce3;padding:.3em .6em .3em 0;text-align:left}
      th{font-weight:400;color:#566072;width:12em;vertical-align:top}figure{margin:1.5em 0}svg{width:100%;display:block;
      border-bottom:1px solid #566072}.signed rect{fill:#1f6f50}.stated rect{fill:#9a6a12}
      figure p{display:flex;justify-content:space-between;margin:0;font-size:.85em;color:#566072}code{word-break:break-all}</style>
      <h1>\(escaped(summary.title))</h1>
      <p>Anyone can edit a page. Run <code>p2pnode verify FILE</code> to check this one against the signatures in it.</p>
      \(sections.joined(separator: "\n"))
      <h2>Before you rely on it</h2>
      <ul>\(summary.cautions.map { "<li>\(escaped($0))</li>" }.joined())</ul>
      <p>Provider <code>\(escaped(evidence.provider))</code><br>Written by <code>\(escaped(evidence.issuer))</code>
      on \(escaped(moment(evidence.writtenMs)))<br>Network <code>\(escaped(evidence.network))</code></p>
      <!--
      \(mark)\(try NodeJSON.encode(evidence).base64EncodedString())
      -->
      </html>
      """
  }

  /// A moment in UTC, to the minute.
  public static func moment(_ time: Timestamp) -> String {
    "\(IssuedText.date(time)) \(IssuedText.timeOfDay(time)) UTC"
  }

  // MARK: Charts

  private static func signedCharts(_ summary: EvidenceSummary) -> [String] {
    [
      chart(
        summary.stated.revenueMicros == nil ? "Revenue" : "Metered revenue", style: "signed", summary, \.revenueMicros,
        summary.money),
      chart("GPU-hours", style: "signed", summary, \.gpuSeconds) { EvidenceSummary.quantity($0, per: 3600) },
    ].compactMap { $0 }
  }

  private static func statedCharts(_ summary: EvidenceSummary) -> [String] {
    func utilisation(_ interval: EvidenceSummary.Interval) -> Int64 {
      guard interval.availableGpuSeconds > 0 else { return 0 }
      return Int64(clamping: min(10_000, Int128(interval.gpuSeconds) * 10_000 / Int128(interval.availableGpuSeconds)))
    }
    return [
      chart("Utilisation", style: "stated", summary, utilisation, IssuedText.percent),
      chart("Energy", style: "stated", summary, \.joules) { "\(EvidenceSummary.quantity($0, per: 3_600_000)) kWh" },
    ].compactMap { $0 }
  }

  /// A bar for each interval; nil when all of them are empty.
  private static func chart(
    _ title: String, style: String, _ summary: EvidenceSummary, _ figure: (EvidenceSummary.Interval) -> Int64,
    _ label: (Int64) -> String
  ) -> String? {
    let intervals = summary.intervals
    let values = intervals.map { max(0, figure($0)) }
    guard let highest = values.max(), highest > 0, let first = intervals.first, let last = intervals.last else {
      return nil
    }
    let step = max(2, chartWidth / intervals.count)
    let bars = zip(intervals, values).enumerated().map { index, bar in
      let height = Int(Int128(bar.1) * Int128(chartHeight) / Int128(highest))
      let shape = "x=\"\(index * step)\" y=\"\(chartHeight - height)\" width=\"\(step - 1)\" height=\"\(height)\""
      return "<rect \(shape)><title>\(escaped("\(moment(bar.0.startMs)): \(label(bar.1))"))</title></rect>"
    }
    return """
      <figure class="\(style)"><figcaption>\(title), at most \(escaped(label(highest))) in one bar</figcaption>
      <svg viewBox="0 0 \(step * intervals.count) \(chartHeight)" role="img" aria-label="\(title)">\(bars.joined())</svg>
      <p><span>\(moment(first.startMs))</span><span>\(moment(last.startMs))</span></p></figure>
      """
  }
}
