import Foundation
import Jobs
import Programs
import TestFiles
import Testing

@Suite(
  "A task on two machines, without its renter", .timeLimit(.minutes(5)),
  .enabled(if: Program.find("rsync") != nil, "needs rsync"))
struct GroupScriptTests {
  private let machines: [LocalMachine]
  private let peers: [MachineGroup.Peer]
  private let shared: TemporaryDirectory

  init() throws {
    let attempt = UUID().uuidString
    let network = "127.\(Int.random(in: 1...250)).\(Int.random(in: 1...250))"
    machines = try [LocalMachine(attempt: attempt), LocalMachine(attempt: attempt)]
    peers = try (1...2).map { try #require(MachineGroup.Peer(address: "\(network).\($0)", hostname: "pod-\($0)")) }
    shared = try TemporaryDirectory()
  }

  private func start(rank: Int, setup: String = "", run: String) throws {
    var task = JobTask()
    task.nodes = 2
    task.setup = setup
    task.run = run
    let group = MachineGroup(peers: peers, rank: rank, privateKey: "private", publicKey: "ssh-ed25519 public")
    try machines[rank].start(task, group: group, variables: [["SHARED", shared.path]])
  }

  @Test("run waits for every setup, and a machine that has finished stays until the last one has")
  func together() throws {
    try start(rank: 0, setup: "echo prepared", run: "cat $SHARED/prepared")
    _ = try machines[0].follow(until: "prepared")
    try start(rank: 1, setup: "echo late > $SHARED/prepared", run: "until [ -e $SHARED/end ]; do sleep 0.1; done")
    let early = try machines[0].follow(until: "late")
    #expect(early.phase == .running && early.log == "prepared\nlate\n", "\(early)")
    #expect(!machines[0].has(".p2pnode-done"))

    _ = try shared.write("", to: "end")
    #expect(try machines.map { try $0.follow().phase } == [.ended(status: 0), .ended(status: 0)])
    let hosts = try String(contentsOfFile: machines[0].top.file("a machine/etc/hosts"), encoding: .utf8)
    #expect(hosts.contains("\(peers[1].address) pod-2 rank-1"))
  }

  @Test("a failure on one machine ends the task on the other", arguments: [("exit 4", ""), ("", "exit 4")])
  func failure(setup: String, run: String) throws {
    try start(rank: 0, run: "sleep 999")
    try start(rank: 1, setup: setup, run: run)
    let phases = try machines.map { try $0.follow().phase }
    #expect(phases == [.cancelled, .ended(status: 4)])
    #expect(GroupVerdict(phases, wasSuspended: false) == .ended(status: 4, rank: 1))
  }

  @Test("a provider cannot put anything but an address and a name into the scripts")
  func hostilePeer() {
    #expect(MachineGroup.Peer(address: "10.0.0.1", hostname: "a\nProxyCommand x") == nil)
    #expect(MachineGroup.Peer(address: "$(id)", hostname: "a") == nil)
  }
}
