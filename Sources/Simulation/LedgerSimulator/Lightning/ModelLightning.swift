import Lightning
import Market
import NodeCrypto

/// The Lightning network. An invoice is paid at most once, and a payment can be held long after its invoice has expired.
final class ModelLightning {
  final class Invoice {
    enum State {
      case unpaid, inFlight, failed, settled
    }

    let encoded: LightningInvoice
    let memo: InvoiceMemo
    let preimage: [UInt8]
    unowned let payee: Owner
    /// Nil until a wallet has tried to pay it.
    unowned var payer: Owner?
    /// When that last happened.
    var triedAt = Timestamp.zero
    var settledAt: Timestamp?
    var state = State.unpaid
    var feeMillisatoshis: Int64 = 0

    init(_ encoded: LightningInvoice, memo: InvoiceMemo, preimage: [UInt8], payee: Owner) {
      self.encoded = encoded
      self.memo = memo
      self.preimage = preimage
      self.payee = payee
    }
  }

  unowned let world: World
  /// The oldest first.
  private(set) var invoices: [Invoice] = []
  private var indexes: [PaymentHash: Int] = [:]

  init(_ world: World) { self.world = world }

  subscript(hash: PaymentHash) -> Invoice? { indexes[hash].map { invoices[$0] } }

  /// A stranger pays enough to be let in, and then no more. Some providers cannot refund.
  func wallet(for owner: Owner) -> ModelWallet {
    var policy = LightningPolicy()
    if owner.cheat != nil { policy.maxPerDaySatoshis = world.draw(1000...6000) }
    let canPay = owner.role != .provider || !world.happens(oneIn: 4)
    let dialect = world.pick(WalletDialect.allCases) ?? .standard
    world.log("  \(owner) has a wallet like \(dialect)")
    return ModelWallet(of: owner, on: self, dialect: dialect, policy: policy, canPay: canPay)
  }

  /// What one owner's wallet has sent to another's, or is sending.
  func payments(from payer: Owner, to payee: Owner? = nil) -> [Invoice] {
    invoices.filter {
      $0.payer === payer && $0.payee === payee ?? $0.payee && [.inFlight, .settled].contains($0.state)
    }
  }

  func issue(_ memo: InvoiceMemo, by payee: Owner, isHashed: Bool) -> Invoice {
    let preimage = SHA256.hash(Array("invoice \(invoices.count)".utf8))
    guard let hash = PaymentHash(bytes: SHA256.hash(preimage)) else { preconditionFailure("a hash has 32 bytes") }
    let encoded = LightningInvoice(memo, hash: hash, isHashed: isHashed, now: world.time)
    let invoice = Invoice(encoded, memo: memo, preimage: preimage, payee: payee)
    indexes[hash] = invoices.count
    invoices.append(invoice)
    return invoice
  }

  /// - Parameter report: called when the payment has an outcome.
  /// - Returns: false if the invoice cannot be paid now.
  func pay(_ invoice: Invoice, by payer: Owner, report: @escaping () -> Void) -> Bool {
    guard [.unpaid, .failed].contains(invoice.state), world.time < invoice.encoded.expiry else { return false }
    let isFirstTry = invoice.payer == nil
    invoice.payer = payer
    invoice.triedAt = world.time
    invoice.state = .inFlight
    if isFirstTry { LightningAudit(network: self).checkPayment(of: invoice, by: payer) }
    let isHeld = world.isFaulty && world.happens(oneIn: 8)
    let succeeds = !world.isFaulty || !world.happens(oneIn: 6)
    world.after(isHeld ? world.draw(.minute...20 * .minute) : world.draw(200...2000)) { [self] in
      invoice.state = succeeds ? .settled : .failed
      if succeeds { invoice.settledAt = world.time }
      if succeeds { invoice.feeMillisatoshis = world.draw(0...5 * invoice.memo.satoshis) }
      report()
      guard succeeds else { return }
      world.log("  \(payer) sends \(invoice.payee) a \(invoice.memo.purpose) of \(money(invoice.memo.micros))")
      world.count(invoice.memo.purpose == .refund ? .lightningRefund : .lightningPayment)
      if world.time > invoice.encoded.expiry { world.count(.lateSettlement) }
    }
    return true
  }
}

extension LightningInvoice {
  /// A regtest invoice as a wallet would write it, but with a signature of zeros.
  package init(_ memo: InvoiceMemo, hash: PaymentHash, isHashed: Bool = false, now: Timestamp) {
    func number(_ value: Int64, length: Int) -> [UInt8] {
      (0..<length).reversed().map { UInt8(value >> (5 * $0) & 31) }
    }
    func values(of bytes: [UInt8]) -> [UInt8] {
      let padded: [UInt8] = bytes + [0]
      return stride(from: 0, to: 8 * bytes.count, by: 5).map { (bit: Int) -> UInt8 in
        let pair: Int = Int(padded[bit / 8]) << 8 | Int(padded[bit / 8 + 1])
        let shift: Int = 11 - bit % 8
        return UInt8(pair >> shift & 31)
      }
    }
    func field(_ tag: UInt8, _ data: [UInt8]) -> [UInt8] { [tag] + number(Int64(data.count), length: 2) + data }

    let description = Array(memo.text.utf8)
    let fields = [
      number(now.seconds, length: 7), field(1, values(of: hash.bytes)),
      isHashed ? field(23, values(of: SHA256.hash(description))) : field(13, values(of: description)),
      field(6, number(OpenInvoice.lifetimeMilliseconds.seconds, length: 2)),
      [UInt8](repeating: 0, count: 104),
    ]
    let prefix = "\(BitcoinNetwork.regtest.invoicePrefix)\(memo.satoshis * 10)n"
    do {
      try self.init(Bech32(prefix: prefix, values: Array(fields.joined())).text)
    } catch {
      preconditionFailure("\(error)")
    }
  }
}
