import Gossip
import NodeCrypto
import Wire

/// What both sides have signed, read off the messages that have arrived. It shares no code with the ledger.
struct Audit {
  struct Transfer {
    let payer: NodeID
    let payee: NodeID
    let micros: Int64
  }

  /// The highest reading with two signatures, for each lease.
  private(set) var gpuSeconds: [TradeID: Int64] = [:]
  /// The payments and corrections with two signatures, by their parties and reference.
  private(set) var transfers: [[UInt8]: Transfer] = [:]

  private(set) var claims = ClaimTrail()

  mutating func note(_ message: CounterpartyMessage) {
    switch message {
    case .lease(let bytes): noteLease(bytes)
    case .account(let bytes):
      guard let account = try? WireAccount.decode(bytes) else { return }
      for entry in account.entries {
        noteLease(Array(entry.charge.lease))
        claims.note(entry.claim)
      }
      for signed in account.payments where hasTwoSignatures(signed) { notePayment(Array(signed.statement)) }
    case .streamRequest, .relay: break
    }
  }

  private func hasTwoSignatures(_ signed: WireCosigned) -> Bool {
    !signed.firstSignature.isEmpty && !signed.secondSignature.isEmpty
  }

  private mutating func noteLease(_ bytes: [UInt8]) {
    guard let lease = try? WireLease.decode(bytes), let trade = TradeID(bytes: lease.trade) else { return }
    for signed in lease.readings where hasTwoSignatures(signed) {
      guard let reading = try? WireReading.decode(Array(signed.statement)) else { continue }
      gpuSeconds[trade] = max(gpuSeconds[trade] ?? 0, Int64(reading.gpuSeconds))
    }
  }

  private mutating func notePayment(_ bytes: [UInt8]) {
    guard let payment = try? WirePayment.decode(bytes), let payer = NodeID(bytes: payment.payer),
      let payee = NodeID(bytes: payment.payee)
    else { return }
    let key = payer.bytes + payee.bytes + Array(payment.reference.utf8)
    let micros = max(transfers[key]?.micros ?? 0, Int64(payment.micros))
    transfers[key] = Transfer(payer: payer, payee: payee, micros: micros)
  }
}
