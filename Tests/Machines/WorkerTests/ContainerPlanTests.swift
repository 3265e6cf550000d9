import Foundation
import Hardware
import Programs
import Testing
import WorkerProtocol

@testable import Worker

@Suite("What a container gets")
struct ContainerPlanTests {
  @Test(
    "a renter's image comes from a public registry alone",
    arguments: [
      ("debian", true), ("pytorch/pytorch:latest", true), ("ghcr.io/owner/image:1", true),
      ("registry.example.com:5000/image@sha256:00", true), ("localhost/image", false), ("localhost:5000/image", false),
      ("192.0.2.1/image", false), ("192.0.2.1:5000/image", false), ("registry:5000/image", false),
      ("nas.local/image", false), ("registry.internal/image", false),
    ])
  func registries(_ name: String, isPublic: Bool) {
    #expect(ImageName.isPublic(name) == isPublic)
  }

  @Test("a variable arrives as it is, whatever it contains, and one that a shell cannot set ends nothing")
  func environment() throws {
    let value = "it's $HOME `id` \"\\\n;"
    let script = ContainerFiles.environment(
      image: ["A": "image", "B": "image", "discovery.type": "x", "UID": "5"], setup: ["A": value], home: "/root")
    for shell in [["sh"], ["bash", "--posix"]] {
      let output = try Program.run("env", shell + ["-c", script + "printf '%s|%s|%s' \"$A\" \"$B\" \"$HOME\""])
      #expect(output == value + "|image|/root")
    }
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
      let finder = GPUAccessFinder(
        described: CDIDevices(in: []), copies: CDICopies(storage: root, folder: root), amd: amd, hasDockerOption: true)
      let gpus = ids.map { id in
        var gpu = GPUDevice(
          source: vendor == "AMD" ? .rocmSMI : .nvml, index: 0, vendor: vendor, name: "GPU", memoryMiB: 1)
        gpu.uuid = id
        return finder.gpu(for: gpu)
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
