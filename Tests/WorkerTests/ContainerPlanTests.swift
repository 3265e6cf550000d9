import Foundation
import Hardware
import NodeAPI
import Programs
import Testing
import WorkerProtocol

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

  @Test("without CDI a GPU comes by the engine's own option, and only the lease's own do")
  func ownOptions() throws {
    let root = NSTemporaryDirectory() + "amd-\(UUID())"
    defer { try? Program.remove(root) }
    let files = """
      mkdir -p $0/dev/dri/renderD129 $0/sys/class/drm/renderD129/device && cd $0/sys/class/drm/renderD129/device
      echo 0a1b > unique_id; echo 206141652992 > mem_info_vram_total; echo 40 > gpu_busy_percent
      """
    try Program.run("sh", ["-c", files, root])
    let amd = AMDRenderDevice.all(root: root)
    #expect(amd.map(\.memoryMiB) == [196_592] && amd.map(\.loadPercent) == [40])
    func options(_ vendor: String, _ ids: String...) -> [String] {
      let gpus = ids.compactMap { id in
        var gpu = DeviceDocument(source: "test", index: 0, vendor: vendor, name: "GPU", vramMib: 1)
        gpu.uuid = id
        return MachineGPUs.access(to: gpu, CDIDevices(in: []), amd: amd, hasDockerOption: true).map {
          MachineGPU(document: LeasedGPUDocument(id: id, name: "GPU", memoryMib: 1), access: $0)
        }
      }
      return ContainerPlan(
        lease: "aaaaaaaa", storage: "/s", root: "/r", tools: "/t", share: .forFetching, mounts: [], gpus: gpus,
        network: "none", processLimits: []
      ).options
    }
    #expect(options("NVIDIA", "GPU-1", "GPU-2").suffix(2) == ["--gpus", "\"device=GPU-1,GPU-2\""])
    #expect(options("AMD", "0xa1b", "0xfff").suffix(4) == ["--device", "/dev/dri/renderD129", "--device", "/dev/kfd"])
  }
}
