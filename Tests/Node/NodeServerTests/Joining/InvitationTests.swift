import Gossip
import Leases
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCrypto
import Records
import Testing
import Transport

@testable import NodeFiles
@testable import NodeServer

@Suite("Invitations")
struct InvitationTests {
  private static let id = String(repeating: "7f", count: 32)

  private static func market(nonce: UInt8 = 1) throws -> Genesis {
    try Genesis(
      name: "Ours", nonce: Array(repeating: nonce, count: 16), currency: nil, slotSeconds: nil,
      bootstrap: "old.example.org:47100")
  }

  @Test(
    "an address without a port gets the default, and an invitation reads back as printed",
    arguments: [
      ("gpu.example.org", "gpu.example.org:47100"), ("192.0.2.1:5000", "192.0.2.1:5000"),
      ("2001:db8::1", "[2001:db8::1]:47100"), ("[2001:db8::1]", "[2001:db8::1]:47100"),
      ("[2001:db8::1]:5000", "[2001:db8::1]:5000"),
    ])
  func parsing(host: String, address: String) throws {
    let invitation = try Invitation("\(host)/\(Self.id.uppercased())")
    #expect(invitation.address.description == address && invitation.network.hex == Self.id)
    #expect(try Invitation(invitation.description) == invitation)
  }

  @Test("a malformed invitation is refused with the part that is wrong")
  func malformed() {
    #expect(throws: JoinError.notInvitation("gpu.example.org")) { try Invitation("gpu.example.org") }
    #expect(throws: JoinError.badID("7f3a91c2")) { try Invitation("gpu.example.org/7f3a91c2") }
    for host in ["", "a:0", "a:70000", "a:", "0.0.0.0", "a b", "a;b", "-a", "bücher.example"] {
      #expect(throws: JoinError.badAddress(host)) { try Invitation("\(host)/\(Self.id)") }
    }
  }

  @Test("the newest addresses come first, their number is bounded, and the node's own is not dialled")
  func addresses() throws {
    var addresses = MarketAddresses()
    for number in 1...40 { addresses.add([try Invitation.address("host\(number % 20)")]) }
    let market = try Self.market()
    #expect(addresses.joined.count == MarketAddresses.maximumJoined)
    #expect(try addresses.invitation(to: market).address.host == "host0")
    #expect(addresses.bootstrap(of: market).last?.host == "old.example.org")
    addresses.own = try Invitation.address("old.example.org")
    #expect(addresses.bootstrap(of: market) == addresses.joined)
    #expect(try addresses.invitation(to: market).address == addresses.own)
  }

  @Test("a burst of requests for the file is cut off, and the budget comes back")
  func budget() {
    var budget = NetworkFileBudget()
    let now = Timestamp(milliseconds: 1_700_000_000_000)
    #expect((0..<1000).count { _ in budget.spend(bytes: 200, now: now) } == 64)
    #expect((0..<1000).count { _ in budget.spend(bytes: 200, now: now + 10_100) } == 40)
    #expect((0..<1000).count { _ in budget.spend(bytes: 1 << 20, now: now + 3_600_000) } == 4)
  }

  @Test("the request for the file has the documented bytes, and no other field")
  func opening() throws {
    #expect(StreamOpening.networkFile.encoded() == [0x20, 0x01])
    #expect(try StreamOpening(decoding: [0x20, 0x01]) == .networkFile)
    #expect(throws: (any Error).self) { try StreamOpening(decoding: [0x12, 0x01, 0x61, 0x20, 0x01]) }
  }

  @Test("a file of the largest size arrives whole")
  func largest() async throws {
    let market = try Self.market()
    let padded = market.file + Array(repeating: UInt8(ascii: " "), count: Genesis.maximumFileBytes - market.file.count)
    #expect(try await fetch(market.networkID, fromMemberOf: market, serving: padded).get().file == padded)
  }

  @Test("a member that sends other rules, garbage or too much is not believed, nor is a node of another market")
  func refusals() async throws {
    let market = try Self.market()
    let other = try Self.market(nonce: 2)
    let cases: [(NetworkID, [UInt8], String)] = [
      (market.networkID, other.file, "does not match the invitation: its id is \(other.networkID.hex)"),
      (market.networkID, Array("<html>".utf8), "does not match the invitation"),
      (market.networkID, Array(repeating: 32, count: Genesis.maximumFileBytes + 1), "more than 1048576 bytes"),
      (other.networkID, market.file, "is not in the market that the invitation names"),
    ]
    for (id, file, message) in cases {
      let result = try await fetch(id, fromMemberOf: market, serving: file)
      let error = #expect(throws: JoinError.self) { try result.get() }
      #expect(error?.description.contains(message) == true, "\(String(describing: error))")
    }
  }

  private func fetch(
    _ id: NetworkID, fromMemberOf market: Genesis, serving file: [UInt8]
  ) async throws -> Result<Genesis, JoinError> {
    let member = try await StreamNode(seed: 3, network: market.networkID)
    let tickets = StreamTickets(eventLoop: MultiThreadedEventLoopGroup.singleton.any()) { _, _ in false }
    member.serve(
      StreamServer(
        gate: TwoNodes.Gate(renter: member.id, refusal: nil), workerSocket: nil, tickets: tickets,
        networkFile: NetworkFileServer(file: file, clock: NodeClock()),
        logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }))
    let result: Result<Genesis, JoinError>
    do throws(JoinError) {
      result = .success(try await InvitationClient(Invitation(address: member.address, network: id)).fetchNetwork())
    } catch {
      result = .failure(error)
    }
    await member.transport.shutdown()
    return result
  }
}
