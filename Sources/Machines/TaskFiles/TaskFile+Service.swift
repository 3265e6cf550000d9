import Foundation
import Market
import Serving
import Yams

/// What SkyPilot's `service` section says.
package struct ServiceSection {
  package var probe = ReadinessProbe()
  package var scaling: ScalingPolicy?
  package var port: Int?
  /// Whether its server answers only requests that name its own machine.
  package var posesAsLocalhost: Bool = false

  package init() {}
}

extension TaskFile {
  private static let firmCountField = "base_ondemand_fallback_replicas"
  private static let needlessInPolicy = [
    "dynamic_ondemand_fallback", "spot_placer", "num_overprovision",
  ]

  package mutating func readService() throws -> ServiceSection {
    var service = ServiceSection()
    guard let serviceNode else { return service }
    ignored.remove("service")
    // Ignoring `tls` would send in the clear what its author wanted to be encrypted.
    guard serviceNode["tls"] == nil else {
      throw TaskFileError(
        "service.tls is not supported. Remove it, and put a reverse proxy with TLS in front of the service")
    }
    let fields = try section(
      serviceNode, "service", known: ["readiness_probe", "replicas", "replica_policy", "ports", "as_localhost"],
      needless: ["load_balancing_policy", "load_balancer"])
    if let node = fields["readiness_probe"] { service.probe = try readProbe(node) }
    if let node = fields["replica_policy"] { service.scaling = try readPolicy(node) }
    if let node = fields["replicas"] {
      guard fields["replica_policy"] == nil else { throw TaskFileError("service has both replicas and replica_policy") }
      var fixed = ScalingPolicy()
      fixed.minimum = try replicaCount(node, "replicas")
      fixed.maximum = fixed.minimum
      service.scaling = fixed
    }
    service.port = try fields["ports"].map { node in
      try value(node, "service.ports", allowed: "one port") { UInt16($0).map(Int.init) }
    }
    if let node = fields["as_localhost"] {
      guard let isSet = node.bool else { throw refusal(node, "as_localhost", allowed: "true or false") }
      service.posesAsLocalhost = isSet
    }
    return service
  }

  private mutating func readProbe(_ node: Node) throws -> ReadinessProbe {
    var probe = ReadinessProbe()
    guard node.mapping != nil else {
      probe.path = try text(node, "readiness_probe")
      return probe
    }
    let fields = try section(
      node, "readiness_probe", known: ["path", "post_data", "headers", "initial_delay_seconds", "timeout_seconds"],
      needless: ["endpoint_probe_interval_seconds", "consecutive_failure_threshold_timeout"])
    probe.path = try fields["path"].map { try text($0, "path") } ?? probe.path
    probe.body = try fields["post_data"].map(json)
    probe.headers = try (fields["headers"].map { try pairs($0, "headers") } ?? []).map { name, value in
      ReadinessProbe.Header(name: name, value: try text(value, name))
    }
    probe.initialDelayMs = try milliseconds("initial_delay_seconds", in: fields) ?? probe.initialDelayMs
    probe.timeoutMs = try milliseconds("timeout_seconds", in: fields) ?? probe.timeoutMs
    return probe
  }

  private mutating func readPolicy(_ node: Node) throws -> ScalingPolicy {
    let known = [
      "min_replicas", "max_replicas", "target_qps_per_replica", "upscale_delay_seconds", "downscale_delay_seconds",
      Self.firmCountField,
    ]
    let fields = try section(node, "replica_policy", known: known, needless: Self.needlessInPolicy)
    var policy = ScalingPolicy()
    let minimum = try fields["min_replicas"].map { $0.int == 0 ? 0 : try replicaCount($0, "min_replicas") } ?? 1
    let maximum = try fields["max_replicas"].map { try replicaCount($0, "max_replicas") } ?? max(1, minimum)
    policy.setCounts(minimum: minimum, maximum: maximum)
    policy.targetRate = try value(of: "target_qps_per_replica", in: fields, allowed: "a number") { Double($0) }
    policy.firmCount = try value(of: Self.firmCountField, in: fields, allowed: "a number of replicas") {
      UInt8($0).map(Int.init)
    }
    policy.upscaleDelayMs = try milliseconds("upscale_delay_seconds", in: fields) ?? policy.upscaleDelayMs
    policy.downscaleDelayMs = try milliseconds("downscale_delay_seconds", in: fields) ?? policy.downscaleDelayMs
    return policy
  }

  private func replicaCount(_ node: Node, _ name: String) throws -> Int {
    let counts = ScalingPolicy.replicaCounts
    return try value(node, name, allowed: "1 to \(counts.upperBound)") { text in
      Int(text).flatMap { counts.contains($0) ? $0 : nil }
    }
  }

  private func milliseconds(_ name: String, in fields: [String: Node]) throws -> TimeSpan? {
    try value(of: name, in: fields, allowed: "1 to 86400") { text in
      Double(text).flatMap { (1...86_400).contains($0) ? TimeSpan(Int64($0 * 1000)) : nil }
    }
  }

  /// `post_data` is either JSON in a string, or YAML that stands for it.
  private func json(_ node: Node) throws -> String {
    if let text = node.scalar?.string { return text }
    let object = node.any
    guard JSONSerialization.isValidJSONObject(object) else { throw refusal(node, "post_data", allowed: "JSON") }
    let options: JSONSerialization.WritingOptions = [.sortedKeys, .withoutEscapingSlashes]
    return String(decoding: try JSONSerialization.data(withJSONObject: object, options: options), as: UTF8.self)
  }
}
