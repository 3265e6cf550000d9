import EVM
import Foundation
import Market
import NodeCrypto
import NodeProcesses
import ProviderTerms
import TestFiles
import Testing
import WalletKeys

@testable import Channels

@Suite("Ids, signatures and calls beside x402's library")
struct SecondOpinionTests {
  private static let root = repositoryRoot.path
  private static let python = root + "/.build/python"

  @Test(
    "every id, signature, call and transaction has the same bytes",
    .enabled(if: FileManager.default.fileExists(atPath: python + "/installed.txt"), "needs scripts/setup --tests"))
  func sameBytes() async throws {
    var chance = SplitMix64(seed: 402)
    func bytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in .random(in: 0...255, using: &chance) } }
    func address() throws -> EVMAddress { try #require(EVMAddress(bytes: bytes(20))) }
    // Small and large numbers differ in their encoding.
    func number() -> Int64 { .random(in: 0...(1 << 53), using: &chance) >> Int64.random(in: 0...53, using: &chance) }

    var questions: [[String: Any]] = []
    var ours: [[String: String]] = []
    for _ in 0..<200 {
      let secret = bytes(32)
      let key = try #require(WalletKey(secret: SecretBytes(copying: secret)))
      let asset = Asset(chainID: max(1, number()), token: try address())
      let notice = Int64.random(in: ChannelTerms.notices, using: &chance)
      let terms = ChannelTerms(asset: asset, payout: try address(), claimant: try address(), noticeSeconds: notice)
      let channel = Channel(terms: terms, payer: EVMAddress(of: key), salt: ChannelSalt(Word(hashing: bytes(8))))
      let (amount, serial, nonce, gas) = (number(), number(), number(), number())
      let expiry = Int64.random(in: 0...4_000_000_000, using: &chance)
      let fees = GasFees(maximum: number(), priority: number())
      let token = TypedDataDomain(name: "USD Coin", version: "2", chainID: asset.chainID, contract: asset.token)
      let voucher = Voucher(
        channel: channel, provider: Identity.generate().nodeID, totalMicros: amount, depositMicros: amount, time: .zero,
        key: key)
      let deposit = Escrow.deposit(
        amount, into: channel, serial: serial, validBefore: .zero + expiry * 1000, token: token, key: key)
      let claim = Redemption(voucher: voucher, totalMicros: amount, addedMicros: amount, isUrgent: false)
      try voucher.verifyWalletSignature()
      #expect(Escrow.channel(depositedBy: bytes(7) + deposit.data, chainID: asset.chainID) == channel)

      questions.append([
        "private_key": Hex.encode(prefixing: secret), "chain_id": asset.chainID, "receiver": "\(terms.payout)",
        "receiver_authorizer": "\(terms.claimant)", "token": "\(asset.token)", "withdraw_delay": notice,
        "salt": "\(channel.salt.word)", "amount": amount, "token_name": "USD Coin", "valid_before": expiry,
        "authorization_salt": serial, "nonce": nonce, "gas": gas, "max_fee": fees.maximum,
        "priority_fee": fees.priority,
      ])
      let encoded: [String: [UInt8]] = [
        "channel_id": channel.id.bytes, "voucher_signature": voucher.signature,
        "token_domain_separator": token.separator.bytes, "deposit": deposit.data, "claim": Escrow.claim([claim]).data,
        "settle": Escrow.settle(payout: terms.payout, token: asset.token).data,
        "initiate_withdraw": Escrow.initiateWithdrawal(amount, from: channel).data,
        "finalize_withdraw": Escrow.finalizeWithdrawal(from: channel).data,
        "refund": Escrow.refund(amount, from: channel).data,
        "transaction": EVMTransaction(deposit, chainID: asset.chainID, nonce: nonce, gas: gas, fees: fees, key: key)
          .bytes,
      ]
      ours.append(encoded.mapValues { Hex.encode(prefixing: $0) }.merging(["address": "\(channel.payer)"]) { $1 })
    }

    let file = FileManager.default.temporaryDirectory.appendingPathComponent("p2pnode-x402-\(UUID().uuidString)")
    try JSONSerialization.data(withJSONObject: questions).write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    let program = Self.root + "/Tests/Money/ChannelsTests/x402_opinion.py"
    let output = try await ChildProcess.run([Self.python + "/bin/python3", program, file.path], within: .seconds(300))
    let theirs = try JSONDecoder().decode([[String: String]].self, from: Data(output.utf8))
    try #require(theirs.count == ours.count)
    for (own, other) in zip(ours, theirs) { try #require(own == other) }
  }
}
