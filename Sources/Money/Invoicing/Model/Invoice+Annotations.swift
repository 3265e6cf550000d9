import NodeCrypto

// The rounding amount and the bank account are the descriptions of lines that bill nothing. Issued invoices are
// signed in this form, so the wording is part of the protocol.

extension Invoice {
  /// What such a line states. The raw value is the first word of its id, and the other words are zero.
  private enum Annotation: UInt64, CaseIterable {
    case rounding = 1
    case iban, accountDetails, accountHolder

    var id: Digest { Digest(word0: rawValue, word1: 0, word2: 0, word3: 0) }

    /// The start of the line's description, which the value follows.
    var label: String {
      switch self {
      case .rounding: "Rounding, added to the total: "
      case .iban: "Pay with the invoice number as the reference to IBAN "
      case .accountDetails: "Pay with the invoice number as the reference to: "
      case .accountHolder: "Account holder: "
      }
    }

    func value(in line: InvoiceLine) -> String? {
      guard line.ledgerMicros == 0, line.net.count == 0, case .adjustment(id, let description) = line.item,
        description.hasPrefix(label)
      else { return nil }
      return String(description.dropFirst(label.count))
    }
  }

  /// The most lines that the annotations and the prepaid amount add to a document.
  static let maximumAddedLines: Int = 4

  /// The cent that is added to the total, or taken off, when no net amount gives the right total (BT-114).
  public var rounding: Cents? {
    let stated = value(of: .rounding)
    return [Cents(1), Cents(-1)].first { stated == "\($0) \(currency)" }
  }

  /// The account to which the amount due is paid, with the invoice's number as the reference.
  public var bankAccount: BankAccount? {
    guard kind == .invoice, let holder = value(of: .accountHolder) else { return nil }
    if let iban = value(of: .iban) { return BankAccount(.iban(iban), holder: holder) }
    return value(of: .accountDetails).map { BankAccount(.details($0), holder: holder) }
  }

  /// The lines that the HTML and the XML list.
  var itemLines: [InvoiceLine] {
    lines.filter { line in Annotation.allCases.allSatisfy { $0.value(in: line) == nil } }
  }

  /// Replaces the annotations. The prepaid amount must be set afterwards, because its line has to be the last.
  mutating func annotate(rounding: Cents?, bankAccount: BankAccount?) {
    lines = itemLines
    if let rounding, rounding.count != 0 { append(.rounding, "\(rounding) \(currency)") }
    guard let bankAccount else { return }
    switch bankAccount.identifier {
    case .iban(let iban): append(.iban, iban)
    case .details(let details): append(.accountDetails, details)
    }
    append(.accountHolder, bankAccount.holder)
  }

  private func value(of annotation: Annotation) -> String? { lines.lazy.compactMap(annotation.value(in:)).first }

  private mutating func append(_ annotation: Annotation, _ value: String) {
    let item = InvoiceItem.adjustment(id: annotation.id, description: annotation.label + value)
    // The month of another line leaves the period of supply as it is.
    lines.append(InvoiceLine(month: lines[0].month, item: item, gpuSeconds: 0, ledgerMicros: 0, net: Cents(0)))
  }
}
