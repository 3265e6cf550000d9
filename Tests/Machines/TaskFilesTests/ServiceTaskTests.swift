import Jobs
import NodeAPI
import Testing

@testable import P2PNode
@testable import TaskFiles

@Suite("A service's task")
struct ServiceTaskTests {
  private func read(_ yaml: String) throws -> (section: ServiceSection, ignored: Set<String>) {
    var file = TaskFile(classes: [])
    try file.read(Array(yaml.utf8))
    return (try file.readService(), file.ignored)
  }

  @Test("SkyPilot's probe and policy are read")
  func section() throws {
    let (section, ignored) = try read(
      """
      service:
        readiness_probe:
          path: /v1/completions
          post_data: {model: a/b, max_tokens: 1}
          headers: {X-Mode: probe}
          initial_delay_seconds: 60
        replica_policy: {min_replicas: 2, max_replicas: 5, target_qps_per_replica: 2.5, spot_placer: any}
      """)
    #expect(section.probe.body == #"{"max_tokens":1,"model":"a/b"}"#)
    #expect(section.probe.headers.map(\.name) == ["X-Mode"] && section.probe.initialDelayMs == 60_000)
    #expect(section.scaling?.minimum == 2 && section.scaling?.maximum == 5 && section.scaling?.targetRate == 2.5)
    #expect(ignored == ["spot_placer"])
  }

  @Test(
    "what cannot be done as it says is refused",
    arguments: [
      "{replicas: 0}", "{replicas: 2, replica_policy: {min_replicas: 1}}", "{tls: {keyfile: k}}", "{ports: 1-5}",
      "{readiness_probe: {timeout_seconds: .inf}}", "{replica: 2}", "3",
    ])
  func refusals(section: String) {
    #expect(throws: TaskFileError.self) { try read("service: \(section)") }
  }
}
