import Market

// The prepaid amount is the last sentence of the signed note. A field of its own would make the whole account unreadable
// for a customer with an earlier release, which shows this sentence instead.

extension Invoice {
  private static let prepaymentLabel = "Paid at issue: "

  /// What the customer had paid of the total when the invoice was issued; nil if it states no such amount.
  public internal(set) var prepaid: Cents? {
    get {
      guard kind == .invoice, let figure = note.split(separator: " ").dropLast().last,
        let micros = Decimal.parse(figure), micros > 0, micros <= total.micros
      else { return nil }
      let amount = Cents(micros / Cents.microsPerCent)
      return note.hasSuffix(sentence(stating: amount)) ? amount : nil
    }
    set {
      note = sellersNote
      guard let newValue, newValue.count > 0 else { return }
      let extended = [note, sentence(stating: newValue)].filter { !$0.isEmpty }.joined(separator: " ")
      if extended.utf8.count <= Self.maximumNoteBytes { note = extended }
    }
  }

  /// What was left to pay when the document was issued.
  public var due: Cents { Cents(total.count - (prepaid?.count ?? 0)) }

  /// The note without the prepaid amount.
  var sellersNote: String {
    prepaid.map { String(note.dropLast(sentence(stating: $0).count + 1)) } ?? note
  }

  private func sentence(stating amount: Cents) -> String { "\(Self.prepaymentLabel)\(amount) \(currency)." }
}
