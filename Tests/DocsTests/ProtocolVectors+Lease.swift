import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

/// The documents of the vectors' trade.
struct LeaseVectors {
  let sale: Sale
  let message: LeaseMessage

  init(_ vectors: ProtocolVectors) {
    let (network, terms) = (vectors.genesis.networkID, vectors.terms.statement)
    sale = Sale(terms, memoryMiB: 81_559)
    let gpus = (1...3).map { LeasedGPU(id: "GPU-\($0)", name: "NVIDIA H100 80GB HBM3", memoryMiB: 81_559) }
    let ready = Ready(trade: sale.trade, time: terms.start, gpus: gpus)
    let check = Check(of: ready, time: terms.start + 2000, found: gpus, milliseconds: 850)
    let end = End(
      trade: sale.trade, time: terms.start + 30_000, reason: .givenUp, fault: .provider, note: "maintenance")
    var record = LeaseRecord()
    record.insert(
      SignedReady(ready, by: vectors.provider, network: network)
        .countersigned(check, by: vectors.buyer, network: network).acknowledged(by: vectors.provider, network: network))
    record.insert(
      SignedEnd(end, by: vectors.provider, as: .provider, network: network)
        .countersigned(by: vectors.buyer, as: .renter, network: network))
    message = LeaseMessage(trade: sale.trade, asks: true, record: record)
  }

  /// The vectors by their names, in hexadecimal.
  var hexByName: [String: String] {
    let (ready, end) = (message.record.ready, message.record.agreedEnd)
    return [
      "ready": ready.map { Hex.encode($0.ready.encoded()) },
      "ready_signature": ready.map { Hex.encode(Array($0.wire.providerSignature)) },
      "check": ready?.check.map { Hex.encode($0.encoded()) },
      "check_signature": ready.map { Hex.encode(Array($0.wire.renterSignature)) },
      "end": end.map { Hex.encode($0.end.encoded()) },
      "end_provider_signature": end.map { Hex.encode(Array($0.wire.firstSignature)) },
      "end_renter_signature": end.map { Hex.encode(Array($0.wire.secondSignature)) },
      "lease_message": Hex.encode(message.encoded()),
    ].compactMapValues { $0 }
  }
}
