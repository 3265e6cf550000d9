import Market

extension PaymentMethod {
  /// Amounts that are sent count in these parts of a unit, as bitcoin does.
  fileprivate static let unit: Int128 = 100_000_000
  fileprivate static let cent = unit / 100
  /// One in the sixth decimal, the last digit of an account tag.
  fileprivate static let tagStep = unit / 1_000_000

  private var rateMicros: Int128 { Int128(rate?.micros ?? Decimal.microsPerUnit) }

  /// What an amount that was sent is worth, in micro-units of the market's currency.
  func worth(of sent: Int64) -> Int64 { Int64(clamping: Int128(sent) * rateMicros / Self.unit) }

  /// The least amount that is worth `micros`.
  package func exactAmount(worth micros: Int64) -> Int128 { (Int128(micros) * Self.unit + rateMicros - 1) / rateMicros }

  /// The least amount that this method can carry and that is worth `micros`.
  ///
  /// A transfer of tokens has no reference, and anybody can read it on the chain and call it their own. So the third to
  /// sixth decimals of its amount are the number of the payer's account.
  func amount(worth micros: Int64, account: Int64) -> Int64 {
    let step = isBankTransfer || kind == .token ? Self.cent : 1
    let tag = kind == .token ? Int128(account) * Self.tagStep : 0
    let steps = (exactAmount(worth: micros) - tag + step - 1) / step
    return Int64(clamping: steps * step + tag)
  }

  /// An amount in the units of ``Payment/sent``, as a number with 2 to 8 decimals.
  public static func text(ofAmount amount: Int64) -> String {
    let (whole, fraction) = Int128(amount).quotientAndRemainder(dividingBy: unit)
    // Adding a unit keeps the fraction's leading zeros.
    var decimals = String(fraction + unit).dropFirst()
    while decimals.count > 2, decimals.last == "0" { decimals.removeLast() }
    return "\(whole).\(decimals)"
  }
}

/// A payment in the forms that wallets and banking apps read.
extension Payment {
  /// Lets it go by a method. The amount is rounded up to one that the method can carry, and all of that is credited.
  public mutating func send(by method: PaymentMethod, account: Int64) {
    self.method = method
    sent = method.amount(worth: micros, account: account)
    micros = method.worth(of: sent)
  }

  /// The amount in the method's currency, with 2 to 8 decimals.
  public var sentText: String { PaymentMethod.text(ofAmount: sent) }

  /// The account number in the amount of a token payment; nil for any other payment, and for an amount without one.
  package var accountTag: Int64? {
    let tag = Int128(sent) % PaymentMethod.cent
    guard method?.kind == .token, tag > 0, tag.isMultiple(of: PaymentMethod.tagStep) else { return nil }
    return Int64(tag / PaymentMethod.tagStep)
  }

  /// The link by BIP 21, LUD-16, EIP-681 or RFC 8905; nil for free text. A Lightning address takes no amount.
  public var link: String? {
    guard let method else { return nil }
    switch method.kind {
    case .bitcoin: return "bitcoin:\(method.address)?amount=\(sentText)&message=\(reference)"
    case .lightning: return "lightning:\(method.address)"
    case .token:
      let units = "\(sent / 100)" + String(repeating: "0", count: Int(method.decimals) - 6)
      return "ethereum:\(method.contract)@\(method.chain)/transfer?address=\(method.address)&uint256=\(units)"
    case .bank:
      let holder = method.holder.utf8.map { byte in
        let character = Character(Unicode.Scalar(byte))
        return character.isLetterOrDigit ? String(character) : "%" + String(byte, radix: 16, uppercase: true)
      }.joined()
      return "payto://iban/\(method.address)?amount=EUR:\(sentText)&message=\(reference)&receiver-name=\(holder)"
    case .other: return nil
    }
  }

  /// What its QR code says: the link, or for a bank the lines of EPC069-12.
  public var codeText: String? {
    guard let method, method.kind == .bank else { return link }
    return ["BCD", "002", "1", "SCT", "", method.holder, method.address, "EUR\(sentText)", "", "", reference].joined(
      separator: "\n")
  }
}
