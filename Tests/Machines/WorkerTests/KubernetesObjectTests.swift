import Foundation
import Market
import Testing
import WorkerProtocol

@testable import Worker

@Suite("What the worker reads from Kubernetes and tells it")
struct KubernetesObjectTests {
  private static let settings = ClusterSettings(socket: "", storage: "/", toolsImage: "tools")

  private static func facts(name: String = "gpu1", labels: String = "", spec: String = "") throws -> MachineFacts {
    let text = """
      {"metadata": {"name": "\(name)", "labels": {"p2pnode/for-sale": "true", \(labels)
         "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3", "nvidia.com/gpu.memory": "81559"}},
       "spec": {\(spec)},
       "status": {"capacity": {"nvidia.com/gpu": "8"},
         "allocatable": {"nvidia.com/gpu": "7", "cpu": "127610m", "memory": "1056561100Ki"},
         "conditions": [{"type": "Ready", "status": "True"}],
         "addresses": [{"type": "Hostname", "address": "gpu1"}, {"type": "InternalIP", "address": "192.0.2.7"}],
         "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}}}}
      """
    return MachineFacts(try JSONDecoder().decode(MachineObject.self, from: Data(text.utf8)))
  }

  @Test("a machine's GPUs and each one's share come from its labels and its allocatable resources")
  func machine() throws {
    let facts = try Self.facts()
    #expect(facts.takesLeases && facts.healthyGPUs == 7 && facts.kubelet == .init(address: "192.0.2.7", port: 10250))
    #expect(facts.gpus.last == LeasedGPUDocument(id: "gpu1/7", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559))
    let share = ResourcesDocument(milliCpus: 14_950, memoryBytes: 118 << 30, diskBytes: 50_000_000_000)
    #expect(facts.share(Self.settings) == share)

    let long = try Self.facts(name: String(repeating: "x", count: 200)).gpus[0].id
    #expect(long.utf8.count <= 64 && MachineName(ofGPU: long).isValid)
  }

  @Test("a GPU is not sold once the owner's pods have the processors or the memory that go with it")
  func ownersPods() throws {
    func taken(by containers: String) throws -> Int {
      let text = #"{"metadata": {"name": "own"}, "spec": {"nodeName": "gpu1", \#(containers)}}"#
      let pod = try JSONDecoder().decode(PodObject.self, from: Data(text.utf8))
      return try Self.facts().gpus(takenBy: pod.reservation, Self.settings)
    }
    #expect(try taken(by: #""containers": [{"resources": {"requests": {"cpu": "4"}}}]"#) == 0)
    #expect(try taken(by: #""containers": [{"resources": {"requests": {"cpu": "40"}}}]"#) == 2)
    let sidecar = #"{"restartPolicy": "Always", "resources": {"requests": {"memory": "250Gi"}}}"#
    #expect(try taken(by: #""containers": [\#(sidecar)], "initContainers": [\#(sidecar)]"#) == 3)
  }

  @Test("GKE's own labels name the GPUs, and say when they are shared")
  func gke() throws {
    let text = #"{"metadata": {"name": "a", "labels": {"cloud.google.com/gke-accelerator": "nvidia-tesla-a100"}}}"#
    let facts = MachineFacts(try JSONDecoder().decode(MachineObject.self, from: Data(text.utf8)))
    #expect(facts.gpuName == "NVIDIA A100-SXM4-40GB" && facts.gpuMemoryMiB == 40_960 && !facts.sharesGPUs)
    #expect(try Self.facts(labels: #""cloud.google.com/gke-gpu-sharing-strategy": "mps","#).sharesGPUs)
  }

  @Test("where a lease may reach its own machine, it still waits for its network to be closed")
  func hostAccess() throws {
    var settings = Self.settings
    settings.acceptsHostAccess = true
    let plan = PodPlan("0123456789abcdef", on: try Self.facts(), for: .lease, setup: LeaseSetupDocument(), settings)
    #expect(plan.toolsScript.contains("$KUBERNETES_SERVICE_HOST") && !plan.toolsScript.contains("10250"))
  }

  @Test("a machine that is cordoned, has a foreign taint or shares its GPUs does not sell")
  func closed() throws {
    #expect(try Self.facts(spec: #""unschedulable": true"#).closure == "it is cordoned")
    #expect(
      try Self.facts(spec: #""taints": [{"key": "team", "effect": "NoSchedule"}]"#).closure == "it has the taint team")
    #expect(try Self.facts(spec: #""taints": [{"key": "nvidia.com/gpu", "effect": "NoSchedule"}]"#).takesLeases)
    let shared = try Self.facts(labels: #""nvidia.com/gpu.replicas": "4","#)
    #expect(shared.prerequisites(Self.settings).map(\.verdict) == [.failed])
  }

  @Test(
    "a pod's status says whose fault it is that it does not run",
    arguments: [
      (#"{"waiting": {"reason": "PodInitializing"}}"#, PodState.Phase.downloading),
      (#"{"waiting": {"reason": "ErrImagePull", "message": "not found"}}"#, .badImage("not found")),
      (#"{"waiting": {"reason": "ErrImagePull", "message": "429 Too Many Requests"}}"#, .downloading),
      (#"{"terminated": {"exitCode": 128, "message": "no /bin/sh"}}"#, .badImage("no /bin/sh")),
      (#"{"terminated": {"exitCode": 0}}"#, .running),
    ])
  func phases(seedState: String, phase: PodState.Phase) throws {
    let text = """
      {"metadata": {"name": "pod"}, "spec": {"containers": []}, "status": {
        "initContainerStatuses": [{"name": "tools", "state": {"terminated": {"exitCode": 0}}}, {"name": "image", "state": \(seedState)}],
        "containerStatuses": [{"name": "lease", "state": {"running": {}}}]}}
      """
    #expect(PodState(try JSONDecoder().decode(PodObject.self, from: Data(text.utf8))).phase == phase)
  }

  @Test("a renter's pod has no token and no secret in its description, and only its own container has GPUs")
  func pod() throws {
    let facts = try Self.facts()
    let setup = LeaseSetupDocument(image: "example.org/team/model", environment: ["NVIDIA_VISIBLE_DEVICES": "secret"])
    var plan = PodPlan("0123456789abcdef", on: facts, for: .lease, setup: setup, Self.settings)
    plan.gpus = Array(facts.gpus.prefix(2))
    let bytes = Data(plan.pod(start: 1).bytes)
    let text = String(decoding: bytes, as: UTF8.self)
    #expect(text.contains(#""automountServiceAccountToken":false"#) && !text.contains(#"secret'"#))
    #expect(
      text.ranges(of: #""value":"void""#).count == 2 && text.ranges(of: #""imagePullPolicy":"Always""#).count == 1)
    #expect(text.contains("--connect 192.0.2.7 --port 10250"), "it waits for its network to be closed")
    let pod = try JSONDecoder().decode(PodObject.self, from: bytes)
    #expect(pod.spec.initContainers?.map(\.gpus) == [0, 0] && pod.spec.containers.map(\.gpus) == [2])
  }

  @Test("leases reach neither private networks nor the public addresses of the cluster's machines")
  func policy() {
    let policy = NetworkPolicies.base(Self.settings, machineAddresses: ["198.51.100.7", "2001:db8::7"])
    let text = String(decoding: policy.bytes, as: UTF8.self)
    #expect(["169.254.0.0/16", "10.0.0.0/8", "198.51.100.7/32", #""ingress":[]"#].allSatisfy(text.contains))
    #expect(!text.contains("::"))
  }
}
