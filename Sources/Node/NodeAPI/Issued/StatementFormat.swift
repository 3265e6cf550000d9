import Foundation

/// The files that a statement of account can be. Each has the whole document in it. `verify` takes that out, writes the file again and
/// compares the two, so the layouts are part of the format.
public enum StatementFormat: String, CaseIterable, Sendable {
  case csv
  /// With semicolons and decimal commas, for a spreadsheet with German settings.
  case germanCSV = "csv-de"
  case json, html

  /// Stands before each part of the document, which follows as JSON in Base64 at the end of a line.
  private static let mark = StatementVersion.first.rawValue + ":"

  private static let doubt: String = "After a restore this account may be incomplete."

  /// The file, without a line break at its end.
  public func text(_ invoice: StatementDocument) throws -> String {
    if self == .json { return try NodeJSON.text(invoice, layout: .pretty) }
    var head = invoice
    head.lines = []
    let parts = try ([NodeJSON.encode(head)] + invoice.lines.map { try NodeJSON.encode($0) }).map {
      Self.mark + $0.base64EncodedString()
    }
    return self == .html ? Self.page(invoice, parts) : table(invoice, parts)
  }

  /// The invoice in a file, and whether the file shows just what that says; nil when the file is something else.
  public static func read(_ file: [UInt8]) throws -> (invoice: StatementDocument, isUnchanged: Bool)? {
    let bytes = PlainText.utf8(file)
    if bytes.first == UInt8(ascii: "{") {
      struct Head: Decodable { let format: String }
      let format = (try? NodeJSON.decode(Head.self, from: bytes))?.format
      guard format.flatMap(StatementVersion.init) != nil else { return nil }
      return (try NodeJSON.decode(from: bytes), true)
    }
    guard bytes.starts(with: "month".utf8) || bytes.starts(with: "<!doctype".utf8) else { return nil }
    let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }
    let parts = lines.compactMap { $0.split(whereSeparator: ",;".utf8.contains).last }.filter {
      $0.starts(with: mark.utf8)
    }
    .compactMap { Data(base64Encoded: Data($0.dropFirst(mark.count))) }
    guard let head = parts.first else { return nil }
    var invoice: StatementDocument = try NodeJSON.decode(from: head)
    invoice.lines = try parts.dropFirst().map { try NodeJSON.decode(from: $0) }
    return (invoice, try allCases.contains { Array(try $0.text(invoice).utf8).split(separator: 0x0A) == lines })
  }

  /// There is no row of sums, which a spreadsheet would add to the others. The first row names the issuer.
  private func table(_ invoice: StatementDocument, _ parts: [String]) -> String {
    func amount(_ micros: some SignedInteger) -> String {
      IssuedText.amount(micros: micros).replacing(".", with: self == .csv ? "." : ",")
    }
    func field(_ text: String) -> String { IssuedText.csvField(text, separators: ",;") }
    func names(_ party: StatementPartyDocument?) -> [String] {
      [party?.keys.first, party?.name, party?.address, party?.taxId].map { field($0 ?? "") }
    }
    var rows = [
      [
        "month", "date", "kind", "node", "name", "address", "tax_id", "text", "gpu_hours", "net", "tax", "gross",
        "paid", "currency", "id", "proof",
      ],
      [invoice.month, "", "issuer"] + names(invoice.issuer) + Array(repeating: "", count: 8) + [parts[0]],
    ]
    for (line, part) in zip(invoice.lines, parts.dropFirst()) {
      var row = [invoice.month, IssuedText.date(line.timeMs), line.kind] + names(invoice.party(line.counterparty))
      row += [field(line.text), amount(Int128(line.gpuSeconds) * 1_000_000 / 3600)]
      row += Self.amounts(line.grossMicros, line.taxMicros, line.paidMicros).map(amount)
      rows.append(row + [field(invoice.currency), line.id, part])
    }
    for node in invoice.accountsInDoubt ?? [] {
      rows.append([invoice.month, "", "doubt", field(node), "", "", "", Self.doubt] + Array(repeating: "", count: 8))
    }
    return rows.map { $0.joined(separator: self == .csv ? "," : ";") }.joined(separator: "\n")
  }

  private static func amounts(_ gross: Int64, _ tax: Int64, _ paid: Int64) -> [Int128] {
    [Int128(gross) - Int128(tax), Int128(tax), Int128(gross), Int128(paid)]
  }

  private static func page(_ invoice: StatementDocument, _ parts: [String]) -> String {
    func escaped(_ text: String) -> String { IssuedText.html(text.unicodeScalars, escaping: "<>&") }
    func block(_ party: StatementPartyDocument) -> String {
      let tax =
        party.taxBasisPoints > 0
        ? "Prices include \(IssuedText.amount(micros: Int128(party.taxBasisPoints) * 10_000)) % tax" : ""
      let lines = [party.name, party.address, party.taxId, tax, "Node \(party.keys.first ?? "")"]
      return "<p>\(lines.filter { !$0.isEmpty }.map(escaped).joined(separator: "<br>"))</p>"
    }
    func row(_ texts: [String], _ amounts: [Int128] = [], cell: String = "td") -> String {
      "<tr>"
        + (texts + amounts.map { IssuedText.amount(micros: $0) }).map { "<\(cell)>\(escaped($0))</\(cell)>" }.joined()
        + "</tr>"
    }
    let rows = invoice.lines.map { line in
      let what = "\(line.kind) \(IssuedText.id(line.id)): \(line.text)"
      let texts = [IssuedText.date(line.timeMs), IssuedText.id(line.counterparty), what]
      return row(texts, amounts(line.grossMicros, line.taxMicros, line.paidMicros))
    }
    let doubts = (invoice.accountsInDoubt ?? []).map { "<p><strong>Node \(escaped($0)): \(doubt)</strong></p>" }
    let title = escaped("Invoice \(invoice.month)-\(invoice.signature?.prefix(8) ?? "")")
    return """
      <!doctype html>
      <html lang="en"><meta charset="utf-8"><title>\(title)</title>
      <style>body{font:14px/1.5 sans-serif;max-width:64em;margin:2em auto}table{border-collapse:collapse;width:100%}
      td,th{border-bottom:1px solid #ccc;padding:.3em .6em;text-align:left}tr>:nth-child(n+4){text-align:right}
      td:first-child{white-space:nowrap}</style>
      <h1>\(title)</h1>
      <h2>From</h2>\(block(invoice.issuer))
      <h2>With</h2>\((invoice.parties.map(block) + doubts).joined())
      <table>\(row(["Date", "Node", "What", "Net", "Tax", "Gross", "Paid"], cell: "th"))
      \(rows.joined(separator: "\n"))
      \(row(["Sum", "", invoice.currency], amounts(invoice.grossMicros, invoice.taxMicros, invoice.paidMicros), cell: "th"))</table>
      <p>What the issuer has sold or received is positive. This file has the signatures of every line:
      <code>p2pnode verify FILE</code> checks them.</p>
      <!--
      \(parts.joined(separator: "\n"))
      -->
      </html>
      """
  }
}

extension StatementDocument {
  /// The other party that has or had a key.
  public func party(_ key: String) -> StatementPartyDocument? { parties.first { $0.keys.contains(key) } }
}
