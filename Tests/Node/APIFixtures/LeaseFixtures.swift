import Market
import NodeAPI
import NodeCrypto
import TestIdentifiers

/// A public key that was made for these tests; its other half is lost.
let publicKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIbrCMUlldQ210tH5qnySaA378FD55FUeysa8jlA9rzu ann@desk"

/// A lease of three hours from noon on, with the given differences.
func lease(_ state: LeaseDocument.State = .ready, change: (inout LeaseDocument) -> Void = { _ in }) -> LeaseDocument {
  var lease = LeaseDocument(
    id: "52c1", host: "lease-52c1", role: .renter,
    counterparty: .init("7f3a" + String(repeating: "1", count: 60)), state: state, gpuClass: "rtx4090-24g", gpus: 1,
    startMs: noon, endMs: noon + 3 * hour, priceMicros: 500_000, totalMicros: 1_500_000,
    currency: "USD")
  change(&lease)
  return lease
}
