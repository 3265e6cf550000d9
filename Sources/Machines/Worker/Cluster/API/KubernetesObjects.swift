import Market

// The fields of Kubernetes objects that the worker reads.

struct ObjectMetadata: Decodable, Equatable, Sendable {
  var name: String
  var namespace: String?
  var uid: String?
  var resourceVersion: String?
  var deletionTimestamp: String?
  var labels: [String: String]?
  var annotations: [String: String]?
}

/// An object of which only the name and the labels matter.
struct NamedObject: KubernetesObject {
  var metadata: ObjectMetadata
}

struct ObjectCondition: Decodable, Equatable, Sendable {
  var type: String
  var status: String
  var reason: String?
  var message: String?
}

/// A machine. Kubernetes calls it a node.
struct MachineObject: KubernetesObject {
  struct Spec: Decodable, Sendable {
    @OmittedIfFalse var unschedulable: Bool = false
    var taints: [Taint]?
  }

  struct Taint: Decodable, Sendable {
    var key: String
    var effect: String
  }

  struct Status: Decodable, Sendable {
    var capacity: [String: String]?
    var allocatable: [String: String]?
    var conditions: [ObjectCondition]?
    var addresses: [Address]?
    var nodeInfo: SystemInfo?
    var runtimeHandlers: [RuntimeHandler]?
    /// Such as `{"kubeletEndpoint": {"Port": 10250}}`.
    var daemonEndpoints: [String: [String: Int]]?
  }

  struct Address: Decodable, Sendable {
    var type: String
    var address: String
  }

  struct RuntimeHandler: Decodable, Sendable {
    var features: [String: Bool]?
  }

  struct SystemInfo: Decodable, Sendable {
    var architecture: String?
    var bootID: String?
    var kubeletVersion: String?
    var containerRuntimeVersion: String?
  }

  var metadata: ObjectMetadata
  var spec: Spec?
  var status: Status?
}

/// The object that a machine's kubelet renews every ten seconds. Kubernetes calls it a lease.
struct HeartbeatObject: KubernetesObject {
  struct Spec: Decodable, Sendable {
    var leaseDurationSeconds: Int64?
  }

  var metadata: ObjectMetadata
  var spec: Spec?
}

struct PodObject: KubernetesObject {
  struct Spec: Decodable, Sendable {
    var nodeName: String?
    var containers: [Container]
    var initContainers: [Container]?
    var overhead: [String: String]?
  }

  struct Container: Decodable, Sendable {
    struct Resources: Decodable, Sendable {
      var limits: [String: String]?
      var requests: [String: String]?
    }

    var resources: Resources?
    /// `Always` makes an init container a sidecar, which keeps running beside the others.
    var restartPolicy: String?

    var gpus: Int {
      GPUResource.allCases.compactMap { resources?.limits?[$0.rawValue].flatMap { Int($0) } }.reduce(0, +)
    }
  }

  struct Status: Decodable, Sendable {
    var phase: String?
    var message: String?
    var podIP: String?
    var conditions: [ObjectCondition]?
    var initContainerStatuses: [ContainerStatus]?
    var containerStatuses: [ContainerStatus]?
  }

  struct ContainerStatus: Decodable, Sendable {
    struct State: Decodable, Sendable {
      var waiting: Detail?
      var running: Detail?
      var terminated: Detail?
    }

    struct Detail: Decodable, Sendable {
      var reason: String?
      var message: String?
      var exitCode: Int?
    }

    var name: String
    var state: State?
  }

  var metadata: ObjectMetadata
  var spec: Spec
  var status: Status?

  var hasEnded: Bool { status?.phase == "Succeeded" || status?.phase == "Failed" }

  /// What the scheduler has set aside for it.
  var reservation: Reservation {
    guard spec.nodeName != nil, !hasEnded else { return Reservation() }
    func reservation(of container: Container) -> Reservation {
      Reservation(gpus: container.gpus, requests: container.resources?.requests)
    }
    let initContainers = spec.initContainers ?? []
    let sidecars = initContainers.filter { $0.restartPolicy == "Always" }
    let running = (spec.containers + sidecars).map(reservation).reduce(Reservation(), +)
    let peak = initContainers.map(reservation).reduce(running, Reservation.larger)
    return peak + Reservation(gpus: 0, requests: spec.overhead)
  }
}

/// The names under which the makers' device plug-ins offer GPUs.
enum GPUResource: String, CaseIterable, Sendable {
  case nvidia = "nvidia.com/gpu"
  case amd = "amd.com/gpu"
}

/// An amount as Kubernetes writes it, such as `7910m` or `64Gi`.
enum Quantity {
  private static let factors: [Substring: Double] = [
    "": 1, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
    "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50,
  ]

  /// The amount times `scale`, rounded; nil if the text is none.
  static func value(of text: String?, scale: Double = 1) -> Int64? {
    guard let text else { return nil }
    let digits = text.prefix { $0.isNumber || $0 == "." }
    guard let number = Double(digits), let factor = factors[text[digits.endIndex...]] else { return nil }
    return Int64(exactly: (number * factor * scale).rounded())
  }
}
