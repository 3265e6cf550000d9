import Gossip
import Market
import NodeCrypto
import Profiles
import Settlement
import Simulator
import Testing
import Wire

@Suite("The format of profiles, and when they are signed")
struct ProfileFormatTests {
  let network: NetworkID = Blake2b.hash([1])

  @Test("a profile verifies only unchanged and on its own network")
  func signature() throws {
    let bulletin = Profile.sample(version: 1).signed(by: identity(1), network: network).bulletin
    #expect(try Bulletin.verifying(bulletin.bytes, network: network).get() == bulletin)
    #expect(throws: BulletinFault.self) { try Bulletin.verifying(bulletin.bytes, network: Blake2b.hash([2])).get() }
    for index in bulletin.bytes.indices {
      var changed = bulletin.bytes
      changed[index] ^= 1
      #expect(throws: BulletinFault.self) { try Bulletin.verifying(changed, network: network).get() }
    }
  }

  @Test("fields and bits of a later version are skipped")
  func laterVersion() throws {
    let profile = Profile.sample(version: 1)
    var wire = try WireProfile.decode(profile.encoded())
    wire.machines[0].measured |= 1 << 20
    wire.terms.paymentKinds |= 1 << 20
    let unknownField: [UInt8] = [0x78, 0x01]
    #expect(try Profile(decoding: wire.encoded() + unknownField) == profile)
  }

  @Test(
    "text that could pass for a column or an argument is refused", arguments: ["a  b", "-a", "a\u{1B}[2J", "a'", "ä"])
  func hostileText(_ text: String) {
    let changes: [(inout Profile) -> Void] = [
      { $0.machines[0].images = [text] }, { $0.machines[0].driver = text }, { $0.machines[0].gpuClass = text },
    ]
    for change in changes {
      var profile = Profile.sample(version: 1)
      change(&profile)
      #expect(throws: (any Error).self) { try Profile(decoding: profile.encoded()) }
    }
  }

  @Test("a profile that is too long loses image names, and keeps its figures")
  func trimming() throws {
    var profile = Profile.sample(version: 1)
    profile.machines = (0..<12).reversed().map { number in
      var machine = profile.machines[0]
      machine.gpuClass = "class-\(number)"
      machine.images = Array(repeating: String(repeating: "i", count: 100), count: 9)
      return machine
    }
    let read = try Profile(decoding: profile.trimmed().encoded())
    #expect(read.machines.map(\.images.count) == Array(repeating: 1, count: 12))
  }

  @Test("a node that changes its profile all day signs a burst, and then at the long-run rate")
  func rate() {
    var schedule = ProfileSchedule()
    let signed = (0..<86_400 as Range<Int64>).count { second in
      schedule.want(.sample(version: UInt32(second)))
      return schedule.takeDue(now: epoch + second * 1000) != nil
    }
    #expect(signed == 7 + Int(86_400_000 / ProfileSchedule.intervalMilliseconds))
  }

  @Test("an unchanged profile is renewed long before it expires, and an empty one is never signed")
  func renewal() {
    var schedule = ProfileSchedule()
    #expect(schedule.nextDue == nil)
    schedule.want(.sample(version: 1))
    #expect(schedule.takeDue(now: epoch)?.time == epoch)
    schedule.want(.sample(version: 1))
    #expect(schedule.nextDue == epoch + 180 * 3_600_000)
  }
}
