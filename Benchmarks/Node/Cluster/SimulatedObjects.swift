import Foundation
import GPUChecks
import NIOCore
import NIOHTTP1
import NodeProcesses
import WorkerProtocol

/// The machines and pods of a ``SimulatedCluster``. All of it is used on one event loop.
final class SimulatedObjects {
  private typealias Object = [String: Any]

  private static let machinesPath = "/api/v1/nodes"
  private static let podsPath = "/api/v1/pods"
  private static let heartbeatsPath = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
  /// A kubelet renews its heartbeat every ten seconds, so a hundredth of them does so in each tick.
  private static let heartbeatTicks = 100
  private static let tick = TimeAmount.milliseconds(100)
  private static let watchTime = TimeAmount.seconds(120)

  private let names: [String]
  private let gpusPerMachine: Int
  private let loop: any EventLoop
  private var pods: [String: (gpus: Int, group: String?)] = [:]
  private var policies: Set<String> = []
  private var watchers: [String: any Channel] = [:]
  /// What has happened between one watch and the next.
  private var missedEvents: [String: [[UInt8]]] = [:]
  /// The products for the seed of the worker's trials, which is the same for all machines.
  private var trialProducts: [UInt8]?

  init(machines: Int, gpusPerMachine: Int, on loop: any EventLoop) {
    names = (0..<machines).map { "machine-\($0)" }
    self.gpusPerMachine = gpusPerMachine
    self.loop = loop
    beat(0)
  }

  private func beat(_ turn: Int) {
    for index in stride(from: turn % Self.heartbeatTicks, to: names.count, by: Self.heartbeatTicks) {
      announce(
        "MODIFIED", ["metadata": ["name": names[index]], "spec": ["leaseDurationSeconds": 40]], at: Self.heartbeatsPath)
    }
    loop.assumeIsolated().scheduleTask(in: Self.tick) { [weak self] in self?.beat(turn + 1) }
  }

  // MARK: Watches

  func watch(_ path: String, on channel: any Channel) {
    watchers[path] = channel
    channel.flush()
    for line in missedEvents.removeValue(forKey: path) ?? [] { send(line, to: channel) }
    loop.assumeIsolated().scheduleTask(in: Self.watchTime) { [weak self] in
      self?.watchers[path] = nil
      channel.writeAndFlush(HTTPServerResponsePart.end(nil), promise: nil)
    }
  }

  private func announce(_ type: String, _ object: Object, at path: String) {
    let line = Self.json(["type": type, "object": object]) + [UInt8(ascii: "\n")]
    guard let watcher = watchers[path] else { return missedEvents[path, default: []].append(line) }
    send(line, to: watcher)
  }

  private func send(_ line: [UInt8], to watcher: any Channel) {
    watcher.writeAndFlush(HTTPServerResponsePart.body(.byteBuffer(ByteBuffer(bytes: line))), promise: nil)
  }

  // MARK: Requests

  func answer(_ method: HTTPMethod, _ path: String, body: Data) -> [UInt8] {
    let parts = path.split(separator: "/").suffix(2).map(String.init)
    let object = (try? JSONSerialization.jsonObject(with: body)) as? Object ?? [:]
    let name = (object["metadata"] as? Object)?["name"] as? String ?? ""
    switch (method, parts.first, parts.last) {
    case (.GET, _, "log"): return []
    case (.GET, _, _):
      let items = path == Self.machinesPath ? names.map(machine) : []
      return Self.json(["metadata": ["resourceVersion": "1"], "items": items])
    case (.POST, _, "pods"): return Self.json(run(object, named: name))
    case (.POST, _, "networkpolicies"): policies.insert(name)
    case (.DELETE, "networkpolicies", let deleted?): policies.remove(deleted)
    case (.DELETE, "pods", let deleted?) where pods.removeValue(forKey: deleted) != nil:
      let metadata: Object = ["name": deleted, "namespace": "p2pnode-leases", "labels": ["p2pnode/role": "lease"]]
      announce("DELETED", ["metadata": metadata, "spec": ["containers": [Object]()]], at: Self.podsPath)
    default: break
    }
    return Self.json([:])
  }

  private func machine(named name: String) -> Object {
    let labels = [
      "p2pnode/for-sale": "true", "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3", "nvidia.com/gpu.memory": "81559",
    ]
    let resources = ["nvidia.com/gpu": "\(gpusPerMachine)", "cpu": "128", "memory": "1Ti"]
    let status: Object = [
      "capacity": resources, "allocatable": resources, "conditions": [["type": "Ready", "status": "True"]],
    ]
    return ["metadata": ["name": name, "labels": labels], "status": status]
  }

  private func run(_ manifest: Object, named name: String) -> Object {
    var metadata = manifest["metadata"] as? Object ?? [:]
    metadata["uid"] = UUID().uuidString
    metadata["namespace"] = "p2pnode-leases"
    let container = ((manifest["spec"] as? Object)?["containers"] as? [Object])?.first
    let limits = (container?["resources"] as? Object)?["limits"] as? [String: String]
    let group = (metadata["labels"] as? [String: String])?["p2pnode/group"]
    pods[name] = (limits?["nvidia.com/gpu"].flatMap { Int($0) } ?? 0, group)

    var pod = manifest
    pod["metadata"] = metadata
    let running: Object = ["name": "lease", "state": ["running": Object()]]
    pod["status"] = ["phase": "Running", "podIP": "192.0.2.1", "containerStatuses": [running]] as Object
    announce("ADDED", pod, at: Self.podsPath)
    return pod
  }

  // MARK: Commands

  /// What a command in a pod writes.
  func exec(_ url: URLComponents, on loop: any EventLoop) -> EventLoopFuture<[UInt8]> {
    let name = String(url.path.split(separator: "/").dropLast().last ?? "")
    let words = (url.queryItems ?? []).filter { $0.name == "command" }.compactMap(\.value)
    let arguments = Array(words.drop { $0 != "inside" }.dropFirst())
    let pod = pods[name] ?? (0, nil)
    switch arguments.first {
    case "--ssh": return loop.makeSucceededFuture(Array("SSH-2.0-simulated\r\n".utf8))
    case "--load":
      let sample: Object = ["source": "nvml", "load_percent": 90, "watts": 600]
      return loop.makeSucceededFuture(
        Self.json(["samples": Array(repeating: sample, count: pod.gpus), "out_of_memory_kills": 0]))
    case "--connect":
      let isOpen = arguments[1] == "127.0.0.1" || policies.contains("group-\(pod.group ?? "")")
      return loop.makeSucceededFuture(Array((isOpen ? "open\n" : "closed\n").utf8))
    default: return check(gpus: pod.gpus, seed: arguments.last.flatMap { UInt64($0) }, isTrial: name.hasPrefix("trial"))
    }
  }

  private func check(gpus: Int, seed: UInt64?, isTrial: Bool) -> EventLoopFuture<[UInt8]> {
    let found = GPUCheckDocument(gpus: gpus == 0 ? [] : WorkerProcess.standIns(gpus))
    let line = (try? WorkerJSON.line(found)) ?? []
    guard let seed else { return loop.makeSucceededFuture(line) }
    guard isTrial else {
      return loop.makeFutureWithTask { line + (0..<gpus).flatMap { CapacityCheck(seed: seed, gpu: $0).product() } }
    }
    let products = trialProducts ?? (0..<gpusPerMachine).flatMap { CapacityCheck(seed: seed, gpu: $0).product() }
    trialProducts = products
    return loop.makeSucceededFuture(line + products.prefix(gpus * CapacityCheck.productBytes))
  }

  private static func json(_ object: Object) -> [UInt8] {
    Array((try? JSONSerialization.data(withJSONObject: object)) ?? Data())
  }
}
