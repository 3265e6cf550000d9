import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("One node for a cluster", .serialized, .timeLimit(.minutes(25)), .enabled(if: TestCluster.isWanted))
  struct ClusterTests {
    private static let otherImage = "localhost/p2pnode-testnet:latest"

    @Test("one node sells both machines of a real cluster, and a job runs on both")
    func cluster() async throws {
      try await TestCluster.with { cluster in
        try await refuseUnsafeNetwork(in: cluster)
        try await runFromManifest(in: cluster)
        let idleWork = [
          "--idle-image", try await WorkerProcess.makeImage(), "--idle", "sleep 9999", "--idle-machine", "gpu2",
          "--image", Self.otherImage,
        ]
        try await RentalScene.with(in: cluster, idle: idleWork) { rental in
          #expect(try await rental.provider.command("standing", "all at 2").isSuccess)
          try await waitForOffers(of: [2, 2], in: rental)
          try await followOwner(in: cluster, rental)
          try await moveLaterLease(in: cluster, rental)
          try await checkGuards(in: rental)
          try await runGroupJob(in: cluster, rental)
        }
      }
    }

    private func refuseUnsafeNetwork(in cluster: TestCluster) async throws {
      try await cluster.order("policies off")
      async let refused = cluster.check()
      let accepted = try await cluster.check("--accept-unsafe-network")
      #expect(
        accepted.isSuccess && accepted.output.contains(/warning +trial isolation +the cluster does not enforce/),
        "\(accepted)")
      #expect(accepted.output.contains("the size of /workspace is not enforced"))
      let check = try await refused
      #expect(!check.isSuccess && check.output.contains(/missing +trial isolation/), "\(check)")
      try await cluster.order("policies on")
    }

    private func runFromManifest(in cluster: TestCluster) async throws {
      try await cluster.kubectl("taint", "nodes", "--all", "p2pnode/for-sale=true:NoSchedule")
      try await TestMarket.with { market in
        try await cluster.kubectl(
          "create", "secret", "generic", "p2pnode", "--namespace", "p2pnode",
          "--from-literal=passphrase=a long passphrase",
          "--from-file=network.json=\(market.networkFile)")
        // The pod has waited for its secret so far, at ever longer intervals.
        try await cluster.kubectl("delete", "pod", "p2pnode-0", "--namespace", "p2pnode", "--now")
        try await eventually("the node in the cluster sells both machines", within: .seconds(240)) {
          let standing = try await cluster.kubectl(
            "exec", "p2pnode-0", "--namespace", "p2pnode", "--", "p2pnode", "standing", "all at 2")
          return standing.contains(/1-4 +o/) && standing.matches(of: /gpu[12] +selling/).count == 2
        }
        try await cluster.kubectl("delete", "statefulset", "p2pnode", "--namespace", "p2pnode")
        try await cluster.kubectl("delete", "pod", "p2pnode-0", "--namespace", "p2pnode", "--now", "--ignore-not-found")
      }
    }

    private func waitForOffers(of sizes: [Int64], in rental: RentalScene) async throws {
      try await eventually("the offers are of \(sizes) GPUs", within: .seconds(120)) {
        try await rental.renter.client.call(API.classBook, query: ["gpu_class": "h100-sxm-80g", "limit": 10]).offers
          .map(\.gpus).sorted() == sizes
      }
    }

    private func machines(in rental: RentalScene) async throws -> [ClusterMachineDocument] {
      try await rental.provider.client.call(API.standing).machines ?? []
    }

    private func followOwner(in cluster: TestCluster, _ rental: RentalScene) async throws {
      let bid: OrderDocument = try await rental.renter.document("bid", "4 h100-sxm-80g at 2 for 1m ioc")
      #expect(bid.gpusTraded == 0, "two machines of two GPUs are no machine of four")
      try await eventually("one machine does idle work") { try await machines(in: rental).map(\.idle) == [0, 2] }

      #expect(try await rental.provider.command("shed", "on", "gpu2", "now").isSuccess)
      try await waitForOffers(of: [2], in: rental)
      try await eventually("its idle work has ended") { try await machines(in: rental).map(\.idle) == [0, 0] }
      #expect(try await rental.provider.command("shed", "off").isSuccess)

      try await cluster.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: own}
        spec:
          nodeName: gpu1
          terminationGracePeriodSeconds: 0
          containers:
            - name: own
              image: \(try await WorkerProcess.makeImage())
              imagePullPolicy: Never
              command: [sleep, "9999"]
              resources: {limits: {nvidia.com/gpu: 1}}
        """)
      try await waitForOffers(of: [1, 2], in: rental)
      try await cluster.kubectl("delete", "pod", "own")
      try await waitForOffers(of: [2, 2], in: rental)
    }

    private func checkGuards(in rental: RentalScene) async throws {
      let rented = try await eventually("a GPU is rented") {
        try await rental.rent("H100", "--for", "20m") as LeaseDocument?
      }
      let lease = try await rental.lease(at: rental.renter, "ready") { $0.id == rented.id && $0.state == .ready }
      #expect(lease.machine?.limits?.summary == "no outgoing mail" && lease.machine?.fitsPackages == true)
      let attempts = """
        for server in 11.0.0.1/80 11.0.0.1/25 11.0.0.2/80; do
          timeout 10 bash -c ": < /dev/tcp/$server" 2> /dev/null && echo $server
        done
        grep toolkit $PIP_CONSTRAINT
        """
      #expect(try await rental.shell(lease, attempts) == "11.0.0.1/80\ncuda-toolkit<13\n")

      let demanding = try await rental.rent(
        "H100", "--image", Self.otherImage, "--env", "NVIDIA_REQUIRE_CUDA=cuda>=13.0")
      let refused = try await rental.lease(at: rental.provider, "refused") { $0.id == demanding.id && $0.isOver }
      #expect(refused.reason?.contains("needs CUDA 13") == true, "\(refused)")
      _ = try await rental.renter.client.call(API.endLease, lease.id, body: LeaseNote(note: nil))
    }

    private func moveLaterLease(in cluster: TestCluster, _ rental: RentalScene) async throws {
      // For a moment only gpu1 sells, so that is the machine of the lease.
      let worker = ["worker", "--storage", rental.worker.storage, "--machine", "gpu2"]
      #expect(try await NodeBinary.run(worker + ["--drain", "new fans"]).isSuccess)
      try await waitForOffers(of: [2], in: rental)
      var bid = OrderRequest(side: .bid, gpuClasses: ["h100-sxm-80g"], gpus: 2, priceMicros: 2_000_000)
      bid.startMs = try await rental.renter.client.call(API.status).timeMs + 50_000
      bid.durationMs = 30_000
      _ = try await rental.renter.client.place(bid)
      try await rental.lease(at: rental.provider, "sold") { $0.gpus == 2 }

      try await cluster.kubectl("cordon", "gpu1")
      #expect(try await NodeBinary.run(worker + ["--resume"]).isSuccess)
      let lease = try await rental.lease(at: rental.renter, "ready") { $0.state == .ready }
      #expect(lease.devices.map(\.id) == ["gpu2/0", "gpu2/1"])
      #expect(lease.terms?.pauseRestarts == true && lease.machine?.largestMachineGpus == 2)
      try await cluster.kubectl("uncordon", "gpu1")
      try await rental.lease(at: rental.renter, "over") { $0.id == lease.id && $0.isOver }
    }

    /// Rank 1 visits rank 0 over ssh, which counts the visits. In the first run both then wait, and one machine loses
    /// its power. Rank 0 is the slower one to set up, and rank 1 relies on that being finished.
    private static let groupTask = """
      num_nodes: 2
      resources: {accelerators: H100:2}
      setup: '[ $SKYPILOT_NODE_RANK = 1 ] || sleep 3; printf I > /tmp/visit'
      run: |
        echo "rank $SKYPILOT_NODE_RANK of $SKYPILOT_NUM_NODES has $(cat outputs/visits 2> /dev/null || echo no) visits"
        if [ "$SKYPILOT_NODE_RANK" = 0 ]; then
          until [ -e /tmp/visited ]; do sleep 1; done
        else
          ssh "$(ssh rank-0 hostname)" 'cat /tmp/visit >> sky_workdir/outputs/visits && touch /tmp/visited' || exit
        fi
        [ -e outputs/resumed ] || { touch outputs/resumed; sleep 9999; }
      """

    private func runGroupJob(in cluster: TestCluster, _ rental: RentalScene) async throws {
      try await eventually("both machines are for sale", within: .seconds(120)) {
        let offers = try await rental.renter.client.call(
          API.classBook, query: ["gpu_class": "h100-sxm-80g", "limit": 10]
        ).offers
        return offers.count { $0.gpus == 2 } >= 2
      }
      let project = try Project(rental.renter)
      try Self.groupTask.write(toFile: project.path + "/group.yaml", atomically: true, encoding: .utf8)
      let launch = [NodeBinary.path, "launch", "group.yaml", "--step", "10m", "--for", "20m", "--yes", "--detach"]
      #expect(try await project.run(launch + ["--nodes", "3"]).error.contains("no provider has 3 such machines"))
      let launched = try await project.run(launch)
      try #require(launched.error.contains("2 machines with 2 x h100-sxm-80g"), "\(launched)")
      let id = String(launched.output.dropLast())
      let first = try await project.job(id, "has its first outputs") {
        access($0.results + "/outputs/resumed", F_OK) == 0
      }

      // A line that has not been fetched yet would die with its machine.
      try await eventually("rank 1 has logged its start") {
        try await rental.renter.command("job", id, "logs").output.contains("(rank 1) rank 1 of 2")
      }
      let pod = try await cluster.kubectl("get", "pods", "--namespace", TestCluster.namespace, "--output", "yaml")
      #expect(pod.contains("priorityClassName: p2pnode") && pod.contains("safe-to-evict"))
      let refusal = await #expect(throws: (any Error).self) { try await cluster.evictLease() }
      #expect("\(String(describing: refusal))".contains("disruption budget"))
      try await cluster.order("cut 2")
      let cutMs = try await rental.renter.client.call(API.status).timeMs
      for leaseID in first.leases {
        let lease = try await rental.lease(at: rental.renter, "ended by both") {
          $0.id.hex == leaseID && $0.isAgreed == true
        }
        #expect(lease.reason?.hasPrefix("the provider could not deliver") == true, "\(lease)")
        guard lease.devices.first?.id.hasPrefix("gpu2") == true else { continue }
        let billedSeconds = try await rental.provider.client.call(API.lease, leaseID).reading?.gpuSeconds ?? 0
        #expect(
          billedSeconds <= lease.gpus * (cutMs - lease.startMs).milliseconds / 1000, "a dead machine is not billed")
      }

      try await cluster.order("boot 2")
      let done = try await eventually("the job has succeeded", within: .seconds(400)) {
        let job: Project.Job = try await rental.renter.document("job", id)
        return [.succeeded, .failed].contains(job.state) ? job : nil
      }
      let log = try await rental.renter.command("job", id, "logs").output
      #expect(done.state == .succeeded && done.leases.count == 4, "\(log)")
      #expect(try String(contentsOfFile: done.results + "/outputs/visits", encoding: .utf8) == "II")
      #expect(
        log.contains("(rank 1) rank 1 of 2 has no visits") && log.contains("(rank 1) rank 1 of 2 has I visits"),
        "\(log)")
    }
  }
}
