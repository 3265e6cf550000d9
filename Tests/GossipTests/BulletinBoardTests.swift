import Market
import NodeCrypto
import Testing
import Wire

@testable import Gossip

@Suite("The board of bulletins")
struct BulletinBoardTests {
  let start = Timestamp(milliseconds: 1_700_000_000_000)

  func node(_ number: Int) -> NodeID { Blake2b.hash(Array("node \(number)".utf8)) }

  func profile(of number: Int = 0, at milliseconds: TimeSpan, text: String = "") -> Bulletin {
    let bytes = Array("\(number) \(milliseconds) \(text)".utf8)
    return Bulletin(subject: node(number), slot: .profile, time: start + milliseconds, bytes: bytes)
  }

  func brokenLease(_ number: Int) -> Bulletin {
    let bytes = Array("lease \(number)".utf8)
    return Bulletin(
      subject: node(0), slot: .brokenLease(Blake2b.hash(bytes)), time: start + TimeSpan(number), bytes: bytes)
  }

  @Test("boards that saw the same bulletins in any order keep the same ones", arguments: 0..<10 as Range<UInt64>)
  func order(seed: UInt64) {
    let profiles = [profile(at: 1), profile(at: 2, text: "a"), profile(at: 2, text: "b"), profile(of: 1, at: 0)]
    let all = profiles + (0..<100).map(brokenLease)
    var generator = SplitMix64(seed: seed)
    var board = BulletinBoard(limits: .test())
    for bulletin in (all + all).shuffled(using: &generator) { _ = board.admit(bulletin, isExempt: false, now: start) }
    let tieWinner = profiles[1].name > profiles[2].name ? profiles[1] : profiles[2]
    let expected = [tieWinner, profiles[3]] + (36..<100).map(brokenLease)
    #expect(board.digest == expected.map(\.name).reduce(0, &+))
    #expect(board.byteCount == expected.map(\.bytes.count).reduce(0, +))
    #expect(board.brokenLeases(of: node(0)) == (36..<100).reversed().map(brokenLease))
  }

  @Test("an author gets 16 changes at once, and then one every 500 seconds")
  func rate() {
    var board = BulletinBoard(limits: .test())
    let admitted = (0..<100).count { board.admit(profile(at: TimeSpan($0)), isExempt: false, now: start) != .overLimit }
    #expect(admitted == 16)
    #expect(board.admit(profile(at: 200), isExempt: false, now: start + 499_000) == .overLimit)
    #expect(board.admit(profile(at: 200), isExempt: false, now: start + 500_000) == .kept(displacing: profile(at: 15)))
  }

  @Test("a full board takes replacements and requested profiles, but no other new ones")
  func full() {
    var board = BulletinBoard(limits: .test(), maximumBytes: 6)
    #expect(board.admit(profile(at: 1), isExempt: false, now: start) == .kept(displacing: nil))
    #expect(board.admit(profile(of: 1, at: 1), isExempt: false, now: start) == .overLimit)
    #expect(board.admit(profile(at: 2), isExempt: false, now: start) == .kept(displacing: profile(at: 1)))
    #expect(board.admit(profile(of: 1, at: 1), isExempt: true, now: start) == .kept(displacing: nil))
  }

  @Test("profiles expire after 30 days, and proofs do not")
  func expiry() {
    var board = BulletinBoard(limits: .test())
    for bulletin in [profile(at: 0), brokenLease(0)] { _ = board.admit(bulletin, isExempt: false, now: start) }
    #expect(board.removeExpired(now: start + 30 * 86_400_000).isEmpty)
    #expect(board.removeExpired(now: start + 31 * 86_400_000) == [profile(at: 0)])
    #expect(board.digest == brokenLease(0).name)
  }

  @Test("bulletins about nodes without a feed wait in bounded memory, and the oldest go first")
  func parked() {
    var parked = ParkedBulletins()
    for number in 0..<5000 { parked.park(profile(of: number, at: 0)) }
    #expect(parked.count == GossipParameters.Bulletins.maximumParked)
    #expect(parked.take(about: node(0)).isEmpty)
    #expect(parked.take(about: node(4999)) == [profile(of: 4999, at: 0)])
  }

  @Test("a bulletin is requested from one holder, and from the next when that one does not deliver")
  func nextHolder() {
    var exchange = BulletinExchange(limits: .test(), batchMilliseconds: 1000, now: start)
    var effects: [GossipEffect] = []
    for connection: ConnectionID in [1, 2] {
      exchange.start(on: connection, asksForHeartbeats: false, now: start, into: &effects)
      exchange.note(7, heldBy: connection)
    }
    #expect(exchange.nextRequest(to: 1, now: start) == [7])
    #expect(exchange.nextRequest(to: 2, now: start).isEmpty)
    exchange.endRequest(to: 1)
    #expect(exchange.nextRequest(to: 2, now: start) == [7])
    exchange.endRequest(to: 2)
    #expect(exchange.holders.isEmpty)
  }
}
