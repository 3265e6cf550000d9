import Testing

@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("Names and tasks as people type them")
struct TypedNamesTests {
  @Test(
    "a task's name in any script becomes a service's name",
    arguments: [("My Chat", "my-chat"), ("Café Größe", "cafe-grosse"), ("бот", "bot"), ("🙂", "default")])
  func serviceName(task: String, service: String) {
    #expect(ServicePlan.serviceName(forTask: task, among: ["other"]) == service)
  }

  @Test("a task keeps the name that the release gave its service")
  func releasedServiceName() {
    #expect(ServicePlan.serviceName(forTask: "Café", among: ["caf-"]) == "caf-")
  }

  @Test("--gpus takes a model's number as the model, and a small number as a count")
  func gpus() throws {
    let model = try GPURequest("4090", name: "--gpus")
    #expect(model.model == "4090" && model.count == 1)
    let count = try GPURequest("8", name: "--gpus")
    #expect(count.model == nil && count.count == 8)
  }

  @Test("an error in a task that is indented with non-breaking spaces names them")
  func pastedTask() {
    var file = TaskFile(classes: [])
    let error = #expect(throws: TaskFileError.self) { try file.read(Array("envs:\n\u{A0}\u{A0}SEED: 1\n".utf8)) }
    #expect(error?.description.contains("Line 2 has a non-breaking space") == true)
  }
}
