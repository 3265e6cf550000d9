import EVM
import Market
import ProviderTerms
import WalletKeys

/// The calls and signatures of x402's batch settlement contract, which holds the channels.
public enum Escrow {
  /// The contract. It has the same address on every chain.
  public static let address = EVMAddress(constant: "0x4020074e9dF2ce1deE5A9C1b5c3f541D02a10003")
  /// The contract that fetches a deposit from the payer by an authorization of EIP-3009.
  public static let collector = EVMAddress(constant: "0x4020806089470a89826cB9fB1f4059150b550004")

  private static let configType = TypedStruct(
    "ChannelConfig(address payer,address payerAuthorizer,address receiver,address receiverAuthorizer,address token,"
      + "uint40 withdrawDelay,bytes32 salt)")
  private static let voucherType = TypedStruct("Voucher(bytes32 channelId,uint128 maxClaimableAmount)")

  private static let config = "(address,address,address,address,address,uint40,bytes32)"
  private static let depositFunction = ABIFunction("deposit(\(config),uint128,address,bytes)")
  private static let claimFunction = ABIFunction("claim(((\(config),uint128),bytes,uint128)[])")
  private static let settleFunction = ABIFunction("settle(address,address)")
  private static let initiateFunction = ABIFunction("initiateWithdraw(\(config),uint128)")
  private static let finalizeFunction = ABIFunction("finalizeWithdraw(\(config))")
  private static let refundFunction = ABIFunction("refund(\(config),uint128)")

  // MARK: Ids and signatures

  static func channelID(terms: ChannelTerms, payer: EVMAddress, salt: ChannelSalt) -> ChannelID {
    domain(terms).digest(of: configType, members(terms: terms, payer: payer, salt: salt))
  }

  static func voucherDigest(_ channel: Channel, totalMicros: Int64) -> Word {
    domain(channel.terms).digest(of: voucherType, [channel.id, Word(totalMicros)])
  }

  static func authorizationNonce(of channel: Channel, serial: Int64) -> Word {
    Word(hashing: channel.id.bytes + Word(serial).bytes)
  }

  /// The payer's signature of a deposit.
  static func authorize(
    _ micros: Int64, into channel: Channel, serial: Int64, validBefore: Timestamp, token: TypedDataDomain,
    key: WalletKey
  ) -> [UInt8] {
    let nonce = authorizationNonce(of: channel, serial: serial)
    return Token.authorize(micros, to: collector, expiry: validBefore, nonce: nonce, domain: token, key: key)
  }

  private static func domain(_ terms: ChannelTerms) -> TypedDataDomain {
    TypedDataDomain(name: "x402 Batch Settlement", version: "1", chainID: terms.asset.chainID, contract: address)
  }

  /// The payer also signs the vouchers, so it is its own authorizer.
  private static func members(terms: ChannelTerms, payer: EVMAddress, salt: ChannelSalt) -> [Word] {
    let addresses = [payer, payer, terms.payout, terms.claimant, terms.asset.token]
    return addresses.map { Word($0) } + [Word(terms.noticeSeconds), salt.word]
  }

  private static func argument(_ channel: Channel) -> ABIValue {
    .tuple(members(terms: channel.terms, payer: channel.payer, salt: channel.salt).map(ABIValue.word))
  }

  // MARK: Transactions

  /// Moves tokens from the payer into a channel.
  ///
  /// - Parameter serial: the token accepts one deposit for each channel and serial.
  static func deposit(
    _ micros: Int64, into channel: Channel, serial: Int64, validBefore: Timestamp, token: TypedDataDomain,
    key: WalletKey
  ) -> EVMCall {
    let signature = authorize(micros, into: channel, serial: serial, validBefore: validBefore, token: token, key: key)
    return deposit(micros, into: channel, serial: serial, validBefore: validBefore, signature: signature)
  }

  /// Submits a deposit that its payer has signed.
  static func deposit(_ signed: DepositAuthorization) -> EVMCall {
    deposit(
      signed.micros, into: signed.channel, serial: signed.serial, validBefore: signed.expiry,
      signature: signed.signature)
  }

  private static func deposit(
    _ micros: Int64, into channel: Channel, serial: Int64, validBefore: Timestamp, signature: [UInt8]
  ) -> EVMCall {
    let expiry = validBefore.seconds
    let validAfter = ABIValue.number(0)
    let authorization = ABIValue.tuple([validAfter, .number(expiry), .number(serial), .bytes(signature)])
    let data = depositFunction(argument(channel), .number(micros), .address(collector), .bytes(authorization.encoded))
    return EVMCall(to: address, data: data)
  }

  static func claim(_ claims: [Redemption]) -> EVMCall {
    let rows = claims.map { claim in
      let voucher = ABIValue.tuple([argument(claim.voucher.channel), .number(claim.voucher.totalMicros)])
      return ABIValue.tuple([voucher, .bytes(claim.voucher.signature), .number(claim.totalMicros)])
    }
    return EVMCall(to: address, data: claimFunction(.array(rows)))
  }

  static func settle(payout: EVMAddress, token: EVMAddress) -> EVMCall {
    EVMCall(to: address, data: settleFunction(.address(payout), .address(token)))
  }

  static func initiateWithdrawal(_ micros: Int64, from channel: Channel) -> EVMCall {
    EVMCall(to: address, data: initiateFunction(argument(channel), .number(micros)))
  }

  static func finalizeWithdrawal(from channel: Channel) -> EVMCall {
    EVMCall(to: address, data: finalizeFunction(argument(channel)))
  }

  static func refund(_ micros: Int64, from channel: Channel) -> EVMCall {
    EVMCall(to: address, data: refundFunction(argument(channel), .number(micros)))
  }

  /// The channel into which a transaction's data deposits; nil if it is not a deposit as a node makes them.
  ///
  /// Anybody may submit a payer's authorization, also through another contract, so the call can be anywhere in the data.
  public static func channel(depositedBy data: [UInt8], chainID: Int64) -> Channel? {
    let selector = depositFunction.selector
    guard let start = data.indices.first(where: { data[$0...].starts(with: selector) }) else { return nil }
    let reader = ABIReader(data.dropFirst(start + selector.count))
    let addresses = (0..<5).compactMap { reader.word($0)?.address }
    guard addresses.count == 5, addresses[0] == addresses[1], let salt = reader.word(6),
      let notice = reader.word(5).map({ Int64(clamping: $0.clampedNumber) }), ChannelTerms.notices.contains(notice)
    else { return nil }
    let asset = Asset(chainID: chainID, token: addresses[4])
    let terms = ChannelTerms(asset: asset, payout: addresses[2], claimant: addresses[3], noticeSeconds: notice)
    return Channel(terms: terms, payer: addresses[0], salt: ChannelSalt(salt))
  }
}
