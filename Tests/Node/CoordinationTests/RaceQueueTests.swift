import Market
import NodeCrypto
import Testing

@testable import Coordination

@Suite("The losers of a race")
struct RaceQueueTests {
  private let buyers = (0..<4).map { NodeID(word0: 9 - $0, word1: 0, word2: 0, word3: 0) }

  private func places(_ attempts: (buyer: Int, outcome: RaceQueue.Outcome)...) -> [Int] {
    let timed = attempts.enumerated().map { time, attempt in
      RaceQueue.Attempt(buyer: buyers[attempt.buyer], deadline: .zero + TimeSpan(time), outcome: attempt.outcome)
    }
    return buyers.map(RaceQueue(timed.reversed()).rivals)
  }

  @Test("they line up by their first attempts, and move up when a buyer ahead is served")
  func order() {
    #expect(places((0, .won), (1, .lost), (2, .lost), (3, .lost), (1, .undecided), (2, .lost)) == [0, 0, 1, 2])
    #expect(places((0, .won), (1, .lost), (2, .lost), (3, .lost), (1, .won)) == [0, 0, 0, 1])
  }

  @Test("a buyer that has lost nothing since its last purchase yields to nobody")
  func bystander() {
    #expect(places((0, .lost), (1, .lost), (2, .lost), (2, .won), (2, .undecided), (3, .undecided)) == [0, 1, 0, 0])
  }
}
