import FuzzTargets
import Gossip
import NodeCrypto
import Records
import Relaying

extension GoldenInputs {
  /// Every kind of relay message, request and answer.
  static func relayMessages() -> [String: [UInt8]] {
    let provider = FuzzMarket.provider.nodeID
    let id = RequestID(7)
    let messages: [RelayMessage] = [
      .available(true), .call(ticket: id, caller: provider), .echo(id), .echoReply(id), .check(port: 47_100),
      .checkFailed, .available(false),
    ]
    let requests: [RelayRequest] = [
      .circuit(CircuitRequest(target: provider, purpose: .stream, receipt: LedgerCheck.trade.receipt)), .accept(id),
      .ping(FuzzMarket.bystander.nodeID), .dialBack(host: "2001:db8::7"),
    ]
    let answers = [RelayAnswer(refusal: nil), RelayAnswer(refusal: .budgetSpent)]
    let address = PeerAddress(host: "2001:db8::7", port: 47_110)
    let terms = RelayTerms(refusal: .tooManyCircuits, transferBytes: 7, megabitsPerSecond: 100, ipv6: address)
    let calls: [RelayMessage] = [
      .available(true), .introduction(ticket: id, caller: provider, ipv6: address), .transferCut(with: provider),
    ]
    let questions = [CircuitPurpose.introduction, .lastSave].map {
      RelayRequest.circuit(CircuitRequest(target: provider, purpose: $0, receipt: nil))
    }
    let replies = [RelayAnswer(address: address), RelayAnswer(terms: terms)]
    return [
      "paths": input(.message, calls) + input(.request, questions + [.terms(provider)]) + input(.answer, replies),
      "messages": input(.message, messages), "requests": input(.request, requests), "answers": input(.answer, answers),
    ]
  }

  private static func input(_ parser: RelayCheck.Parser, _ values: [some WireCoded]) -> [UInt8] {
    framed(values.map { [parser.rawValue] + $0.encoded() })
  }
}
