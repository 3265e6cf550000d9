import EVM
import Market
import ProviderTerms

/// Reading the contract's state. Many questions go into one call, since RPC servers limit requests.
extension Escrow {
  private static let multicallFunction = ABIFunction("multicall(bytes[])")
  private static let channelsFunction = ABIFunction("channels(bytes32)")
  private static let withdrawalsFunction = ABIFunction("pendingWithdrawals(bytes32)")
  private static let receiversFunction = ABIFunction("receivers(address,address)")

  /// Asks for the states of channels.
  public static func readChannels(_ ids: some Collection<ChannelID>) -> EVMCall {
    let questions = ids.flatMap { [channelsFunction(.word($0)), withdrawalsFunction(.word($0))] }
    return EVMCall(to: address, data: multicallFunction(.array(questions.map(ABIValue.bytes))))
  }

  /// The states in the result of ``readChannels(_:)``; nil if it is malformed.
  public static func channelStates(in result: [UInt8]) -> [ChannelState]? {
    guard let answers = ABIReader(result).byteStrings(0), answers.count.isMultiple(of: 2) else { return nil }
    var states: [ChannelState] = []
    for index in stride(from: 0, to: answers.count, by: 2) {
      guard let balance = answers[index].amount(0), let claimed = answers[index].amount(1),
        let withdrawn = answers[index + 1].amount(0), let noticeSeconds = answers[index + 1].amount(1)
      else { return nil }
      let noticeTime = Timestamp(wire: UInt64(noticeSeconds) * 1000) ?? .maximum
      let withdrawal = noticeSeconds == 0 ? nil : ChannelState.Withdrawal(micros: withdrawn, time: noticeTime)
      states.append(ChannelState(balanceMicros: balance, claimedMicros: claimed, withdrawal: withdrawal))
    }
    return states
  }

  /// Asks what has been claimed for a payout address, and what has been sent to it.
  public static func readEarnings(payout: EVMAddress, token: EVMAddress) -> EVMCall {
    EVMCall(to: address, data: receiversFunction(.address(payout), .address(token)))
  }

  /// What is claimed and not sent yet, in the result of ``readEarnings(payout:token:)``; nil if it is malformed.
  public static func unsettledMicros(in result: [UInt8]) -> Int64? {
    let reader = ABIReader(result)
    guard let claimed = reader.amount(0), let settled = reader.amount(1) else { return nil }
    return max(0, claimed - settled)
  }
}

extension ABIReader {
  /// The number at an index, limited to ``Asset/amounts``.
  public func amount(_ index: Int) -> Int64? {
    word(index).map { min(Int64(clamping: $0.clampedNumber), Asset.amounts.upperBound) }
  }
}
