import Foundation
import NodeAPI
import Programs
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

/// Nested, so that these run in turn with the other tests of containers. A container's name is the same for all workers
/// on a machine, and the tests reuse their lease ids.
extension LeaseTests {
  @Suite("The limits of a lease")
  struct LeaseLimitTests {
    /// A machine with so many GPUs that the share of one is used up in no time.
    private static let gpus = 64

    @Test("what uses up its share harms no other lease, and ends with its own", arguments: Containers.engines)
    func greed(engine: EngineKind) async throws {
      let worker = try await TestWorker(gpus: Self.gpus, engine: engine)
      let node = try await worker.connect()
      try await node.testedMachine()
      // Each process becomes two, and none of them ends when it is asked to.
      let bomb = try worker.lease("aaaaaaaa", command: "trap '' TERM; bomb() { bomb | bomb & }; bomb; wait")
      #expect(try await node.send(.prepare(bomb)).outcome == .prepared)
      _ = try await worker.log(of: bomb.lease, until: "Resource temporarily unavailable")

      let other = try worker.lease("bbbbbbbb")
      #expect(try await node.send(.prepare(other)).outcome == .prepared)
      #expect(try await node.send(.stop(lease: bomb.lease)).outcome == .stopped)

      #expect(
        try await worker.shell(other.lease, "python3 -c 'b\"x\" * (1 << 33)'; echo $?") == "137\n",
        "killed by the kernel"
      )
      // Orphans are the first process's to collect.
      let orphans = "for n in 1 2 3 4 5 6 7 8 9; do (true &); done; while ps -o stat | grep -q Z; do :; done; echo none"
      #expect(try await worker.shell(other.lease, orphans) == "none\n")
      try await worker.remove()
    }

    @Test("a full disk is full, and the renter still gets in, also after a new start", arguments: Containers.engines)
    func fullDisk(engine: EngineKind) async throws {
      let worker = try await TestWorker(gpus: 1, engine: engine)
      let node = try await worker.connect()
      try await node.testedMachine()
      let id: WorkerLeaseID = "cccccccc"
      #expect(try await node.send(.prepare(try worker.lease(id))).outcome == .prepared)
      let fill = "cat /dev/zero > full; head -c 1000000 /dev/zero > /var/more; echo $?; stat -c %s full"
      let words = try await worker.shell(id, "exec 2> /dev/null; \(fill)").split(separator: "\n")
      #expect(words.first == "1", "the container's root is on the same disk")
      let bytes = try #require(words.last.flatMap { Int64($0) })
      #expect((800_000_000...1_000_000_000).contains(bytes))

      let changed = try worker.lease(id, environment: ["NEW": "setup"])
      #expect(try await node.send(.prepare(changed)).outcome == .prepared)
      #expect(try await worker.shell(id, "stat -c %s full; rm full; echo $NEW > new; cat new") == "\(bytes)\nsetup\n")
      try await worker.remove()
    }

    @Test("a container has no rights over the machine, and sees nothing of it", arguments: Containers.engines)
    func rights(engine: EngineKind) async throws {
      let worker = try await TestWorker(gpus: 1, engine: engine)
      let node = try await worker.connect()
      try await node.testedMachine()
      let id: WorkerLeaseID = "dddddddd"
      #expect(try await node.send(.prepare(try worker.lease(id))).outcome == .prepared)

      let status = try await worker.shell(id, "grep -E '^(CapBnd|CapAmb|NoNewPrivs|Seccomp):' /proc/1/status")
      // CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID and NET_BIND_SERVICE.
      let expected = ["CapBnd:\t00000000000004fb", "CapAmb:\t0000000000000000", "NoNewPrivs:\t1", "Seccomp:\t2"]
      #expect(status.split(separator: "\n").map(String.init) == expected)

      // In a user namespace, devices are mounted over plain files, which is all that `find -type` would see.
      let devices = try await worker.shell(id, "find /dev ! -type l -exec test -b {} -o -c {} ';' -print | sort")
      let harmless = ["full", "null", "pts/ptmx", "random", "tty", "urandom", "zero"].map { "/dev/\($0)" }
      #expect(devices.split(separator: "\n").map(String.init) == harmless)

      // Of the machine's own files it can write none.
      let mounts = try await worker.shell(id, "grep -v -E ' (proc|sysfs|tmpfs|devpts|mqueue|cgroup2?) ' /proc/mounts")
      let writable = mounts.split(separator: "\n").map { $0.split(separator: " ") }.filter { fields in
        // The runtime hides parts of /proc behind /dev/null.
        let isMask = fields[1].hasPrefix("/proc/") && fields[2] == "devtmpfs"
        return fields[3].hasPrefix("rw") && !isMask && !harmless.contains(String(fields[1]))
      }
      #expect(
        writable.filter { !$0[3].contains("upperdir=\(worker.storage)/leases/\(id)/disk/") }.isEmpty)
      #expect(writable.contains { $0[1] == "/workspace" })

      let process = try await worker.engine(
        "inspect", "--type", "container", "--format", "{{.State.Pid}}", ContainerPlan.name(of: id))
      let rules = try Program.run(
        "nsenter", ["--net=/proc/\(process)/ns/net", "nft", "list", "table", "inet", "p2pnode"])
      for network in ["10.0.0.0/8", "169.254.0.0/16", "192.168.0.0/16", "fc00::/7", "policy drop"] {
        #expect(rules.contains(network))
      }
      try await worker.remove()
    }
  }
}
