import Market
import NodeCrypto

// The prepaid amount is the last sentence of the signed note. If the note has no room for it, it is the description of a last line that
// bills nothing. Issued invoices are signed in this form.

extension Invoice {
  private static let prepaymentLabel = "Paid at issue: "
  private static let prepaymentLineID = Digest(word0: 0, word1: 0, word2: 0, word3: 0)

  /// What the customer had paid of the total when the invoice was issued; nil if it states no such amount.
  public internal(set) var prepaid: Cents? {
    get {
      let text = prepaymentLineText ?? note
      guard kind == .invoice, let figure = text.split(separator: " ").dropLast().last,
        let micros = Decimal.parse(figure), micros > 0, micros <= roundedTotal.micros
      else { return nil }
      let amount = Cents(micros / Cents.microsPerCent)
      return text.hasSuffix(sentence(stating: amount)) ? amount : nil
    }
    set {
      note = sellersNote
      if prepaymentLineText != nil { lines.removeLast() }
      guard let newValue, newValue.count > 0 else { return }
      let extended = [note, sentence(stating: newValue)].filter { !$0.isEmpty }.joined(separator: " ")
      if extended.utf8.count <= Self.maximumNoteBytes {
        note = extended
      } else {
        let item = InvoiceItem.adjustment(id: Self.prepaymentLineID, description: sentence(stating: newValue))
        lines.append(InvoiceLine(month: month, item: item, gpuSeconds: 0, ledgerMicros: 0, net: Cents(0)))
      }
    }
  }

  /// What was left to pay when the document was issued.
  public var due: Cents { roundedTotal - (prepaid ?? Cents(0)) }

  /// The note without the prepaid amount.
  var sellersNote: String {
    guard prepaymentLineText == nil, let prepaid else { return note }
    return String(note.dropLast(sentence(stating: prepaid).count + 1))
  }

  private var prepaymentLineText: String? {
    guard case .adjustment(Self.prepaymentLineID, let description) = lines.last?.item else { return nil }
    return description
  }

  private func sentence(stating amount: Cents) -> String { "\(Self.prepaymentLabel)\(amount) \(currency)." }
}
