import Jobs
import Market
import NodeAPI
import Serving
import Testing

@Suite("Serving a model")
struct ModelTests {
  @Test("a model's name gives its size")
  func size() throws {
    let names = ["a/Llama-3.1-8B-Instruct", "a/Qwen2.5-0.5B", "a/Qwen3-32B-FP8", "a/Mixtral-8x7B-AWQ", "a/phi-4-4bit"]
    #expect(names.map { ModelSize(ofModel: $0)?.gigabytes } == [16, 1, 36, 33, nil])
    let llama = try #require(ModelSize(ofModel: names[0]))
    let classes: [NetworkDocument.GPUClassDocument] = [
      .init(id: "4090", vendor: "NVIDIA", model: "", interface: "", vramMib: 24_564, boardPowerWatts: 1),
      .init(id: "4080", vendor: "NVIDIA", model: "", interface: "", vramMib: 16_376, boardPowerWatts: 1),
    ]
    var kind = JobTask.Resources()
    kind.gpuClasses = classes.map(\.id)
    let machines = llama.machines(like: kind, mayAddGPUs: true, among: classes)
    #expect(machines.map { "\($0.gpus) x \($0.gpuClasses.joined())" } == ["1 x 4090", "2 x 4080"])
    #expect(llama.machines(like: kind, mayAddGPUs: false, among: classes) == [machines[0]])
    #expect(ModelSize(ofModel: "a/Qwen2.5-7B")?.machines(like: kind, mayAddGPUs: true, among: classes) == machines)
  }

  @Test("only a disk that is fuller than ever counts as progress")
  func progress() {
    var progress: DownloadProgress?
    let freeKiB: [Int64] = [900_000, 800_000, 799_000, 900_000, 800_000, 700_000]
    let times = freeKiB.enumerated().map { time, free in
      progress = DownloadProgress(freeKiB: free, now: Timestamp(milliseconds: Int64(time)), after: progress)
      return progress?.timeMs
    }
    #expect(times == [0, 1, 1, 1, 1, 5])
  }

  @Test("a service waits for as long as a download makes progress, and no longer")
  func slowDownload() {
    var service = SimulatedService(replicas: 1...1, server: .stallsAfterAnHour)
    service.run(minutes: 79)
    #expect(service.fleet.replicas.map(\.phase) == [.starting])
    service.run(minutes: 3)
    #expect(service.hasFailed)
  }
}
