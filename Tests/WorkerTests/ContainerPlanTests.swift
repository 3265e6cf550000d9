import Testing

@testable import Worker

@Suite("What a container gets")
struct ContainerPlanTests {
  @Test("a lease gets as much of the machine as of its GPUs, and the machine keeps some memory")
  func share() {
    let share = { (gpus: Int) in
      ContainerPlan.Share(gpus: gpus, of: 8, cores: 64, memoryBytes: 512 << 30, processes: 32_768)
    }
    #expect(share(1).milliCPUs == 8000)
    #expect(share(1).memoryBytes == 60 << 30)
    #expect(share(1).processes == 4096)
    #expect(share(3).memoryBytes == share(1).memoryBytes * 3)
    #expect(share(8).memoryBytes == 480 << 30)
  }

  @Test(
    "a renter's image comes from a public registry alone",
    arguments: [
      ("debian", true), ("pytorch/pytorch:latest", true), ("ghcr.io/owner/image:1", true),
      ("registry.example.com:5000/image@sha256:00", true), ("localhost/image", false), ("localhost:5000/image", false),
      ("192.0.2.1/image", false), ("192.0.2.1:5000/image", false), ("registry:5000/image", false),
      ("nas.local/image", false), ("registry.internal/image", false),
    ])
  func registries(_ name: String, isPublic: Bool) {
    #expect(ImageStore.isPublic(name) == isPublic)
  }

  @Test("a variable arrives as it is, whatever it contains")
  func environment() throws {
    let value = "it's $HOME `id` \"\\\n;"
    let script = ContainerFiles.environment(image: ["A": "image", "B": "image"], setup: ["A": value])
    let output = try Program.run("sh", ["-c", script + "printf '%s|%s|%s' \"$A\" \"$B\" \"$HOME\""])
    #expect(output == value + "|image|/workspace")
  }
}
