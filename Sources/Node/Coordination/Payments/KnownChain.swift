import Channels
import EVM
import Market
import NodeAPI
import ProviderTerms

/// A chain that can be chosen by its name. The addresses of USDC are those that x402's library uses.
package struct KnownChain: Equatable, Sendable {
  package let name: String
  package let id: Int64
  package let usdc: EVMAddress
  /// The server that the chain's makers run, then PublicNode's; none if the owner has to name one.
  package let servers: [String]
  package let gasSymbol: String
  /// A rough price of the chain's own currency in dollars. It values gas, for its limits and for when to claim.
  package let gasRate: Int64
  /// What a transaction's hash is appended to.
  package let explorer: String
  /// In wei.
  package var leastPriorityFee: Int64 = 0

  package static let all = [
    KnownChain(
      name: "base", id: 8453, usdc: EVMAddress(constant: "0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913"),
      servers: ["https://mainnet.base.org", "https://base-rpc.publicnode.com"], gasSymbol: "ETH", gasRate: 4000,
      explorer: "https://basescan.org/tx/"),
    KnownChain(
      name: "base-sepolia", id: 84532, usdc: EVMAddress(constant: "0x036CbD53842c5426634e7929541eC2318f3dCF7e"),
      servers: ["https://sepolia.base.org", "https://base-sepolia-rpc.publicnode.com"], gasSymbol: "ETH", gasRate: 0,
      explorer: "https://sepolia.basescan.org/tx/"),
    KnownChain(
      name: "arbitrum", id: 42161, usdc: EVMAddress(constant: "0xaf88d065e77c8cC2239327C5EDb3A432268e5831"),
      servers: ["https://arb1.arbitrum.io/rpc", "https://arbitrum-one-rpc.publicnode.com"], gasSymbol: "ETH",
      gasRate: 4000,
      explorer: "https://arbiscan.io/tx/"),
    KnownChain(
      name: "polygon", id: 137, usdc: EVMAddress(constant: "0x3c499c542cEF5E3811e1192ce70d8cC03d5c3359"),
      servers: [], gasSymbol: "POL", gasRate: 1, explorer: "https://polygonscan.com/tx/",
      leastPriorityFee: 25_000_000_000),
  ]
}

extension KnownChain {
  package init?(id: Int64) {
    guard let known = Self.all.first(where: { $0.id == id }) else { return nil }
    self = known
  }

  /// What a chain is called, whether or not it is known.
  package static func name(of id: Int64) -> String { KnownChain(id: id)?.name ?? "chain \(id)" }
}

extension TransactionDocument {
  package init(_ claim: VoucherCollection, chainID: Int64) {
    self.init(
      claim.transaction, kind: .claim, state: .confirmed, time: claim.time, micros: claim.addedMicros, chainID: chainID)
  }

  package init(_ hash: Word, kind: Kind, state: State, time: Timestamp, micros: Int64, chainID: Int64) {
    self.init(hash: hash.description, kind: kind, state: state, timeMs: time, amountMicros: micros)
    link = KnownChain(id: chainID).map { $0.explorer + hash.description }
  }
}
