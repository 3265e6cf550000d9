import Market
import Wire

/// The required extension field that makes an order or a trade interruptible.
extension InterruptionNotice {
  /// The field's number in offers, bids and terms.
  public static let fieldNumber: UInt32 = 20

  /// Takes the notice out of a message's extension fields. One that is malformed stays there, as an unknown field.
  public init?(takingFrom fields: inout [ExtensionField]) {
    guard let field = fields.first, field.number == Self.fieldNumber,
      let wire = try? WireInterruptible.decodeCanonical(field.value)
    else { return nil }
    self.init(milliseconds: TimeSpan(clamping: wire.noticeMs))
    fields.removeFirst()
  }

  public var field: ExtensionField {
    var wire = WireInterruptible()
    wire.noticeMs = UInt64(duration)
    return ExtensionField(number: Self.fieldNumber, value: wire.encoded())
  }
}
