import Gossip
import Market
import NodeCrypto
import Testing

@testable import Simulator

@Suite("counting and measuring")
struct FiguresTests {
  @Test("a percentile is the smallest span that covers the share")
  func percentiles() {
    var histogram = Histogram()
    #expect(histogram.percentile(perMille: 500) == nil)
    for span in 1...100 { histogram.add(TimeSpan(span)) }
    #expect(histogram.percentile(perMille: 500) == 50)
    #expect(histogram.percentile(perMille: 990) == 99)
    #expect(histogram.percentile(perMille: 1000) == 100)
  }

  @Test("messages are counted by kind, with the entries in them")
  func probe() {
    let genesis = SimulatedMarket.genesis()
    let author = VirtualNetwork.identity(1)
    let entry = SignedEntry(
      after: .origin(of: genesis.networkID), time: VirtualNetwork.epoch, payload: [], identity: author,
      network: genesis.networkID)
    let answer = OutgoingMessage.fetchAnswer(
      id: 7, entries: [(entry.bytes, entry.signature.bytes), (entry.bytes, entry.signature.bytes)], done: true)
    var probe = MessageProbe()
    probe.count(answer)
    #expect(probe.kinds.map(\.name) == ["fetchAnswer"])
    #expect(probe.total.entries == 2 && probe.total.bytes == Int64(answer.count + 18))
    probe.count([0xFF, 0xFF, 0xFF])
    #expect(probe.total.messages == 2)
  }
}
