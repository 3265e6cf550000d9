import Files
import Foundation
import Hardware
import Testing

@testable import Worker

@Suite("CDI files as NVIDIA's toolkit writes them")
struct CDITests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func describe(_ version: ToolkitFile.Version, in name: String, library: String = "/bin/sh") throws -> String {
    let text = ToolkitFile.text(
      version: version, gpus: ["GPU-a"], node: ("/dev/nvidia0", "/dev/null"), hook: "/bin/true",
      mounts: [(library, "/usr/lib/libcuda.so.1")])
    return try scratch.write(text, to: name)
  }

  private func access(_ support: CDISupport) -> MachineGPU.Access {
    let folders = [scratch.path + "/etc", scratch.path + "/run"]
    let finder = GPUAccessFinder(
      support: support, described: CDIDevices(in: folders), copies: CDICopies(storage: "/s", folder: folders[1]),
      amd: [],
      hasDockerOption: false)
    var device = GPUDevice(source: .nvml, index: 0, vendor: "NVIDIA", name: "GPU", memoryMiB: 1)
    device.uuid = "GPU-a"
    return finder.gpu(for: device).access
  }

  @Test("an engine gets the toolkit's own device if it reads that file", arguments: ToolkitFile.Version.allCases)
  func direct(version: ToolkitFile.Version) throws {
    try describe(version, in: "etc/nvidia.yaml")
    #expect(access(.current) == .devices(["nvidia.com/gpu=GPU-a"]))
    #expect((access(.onlyVersion5) == access(.current)) == (version != .v1_20))
  }

  @Test("an older podman gets a copy without the fields that it refuses, which follows the original")
  func copy() throws {
    for library in ["/bin/sh", "/bin/true"] {
      try describe(.v1_20, in: "run/nvidia.yaml", library: library)
      let access = access(.onlyVersion5)
      let copies = try Folder.names(in: scratch.path + "/run").filter {
        $0.hasPrefix("p2pnode-") && !$0.contains("lease")
      }
      try #require(copies.count == 1)
      let text = try String(contentsOfFile: "\(scratch.path)/run/\(copies[0])", encoding: .utf8)
      let copy = try CDISpecification.parse(Array(text.utf8))
      #expect(access == .devices(["\(copy.kind)=GPU-a"]))
      #expect(copy.cdiVersion == "0.5.0" && !text.contains("additionalGids"))
      #expect(copy.containerEdits?.mounts?.first?.hostPath == library)
      #expect(copy.containerEdits?.hooks?.first?.args?.last == "755")
    }
  }

  @Test("a file from before a driver update is named, unless a newer one overrides it")
  func stale() throws {
    let path = try describe(.v1_17, in: "etc/nvidia.yaml", library: "/usr/lib/libcuda.so.1.2.3")
    guard case .unavailable(let reason, let fix) = access(.current) else { throw StorageError("it is available") }
    #expect(reason.contains("libcuda.so.1.2.3"))
    #expect(fix == "sudo nvidia-ctk cdi generate --output=\(path)")
    let newer = try describe(.v1_18, in: "run/nvidia.yaml")
    #expect(CDIDevices(in: [scratch.path + "/etc", scratch.path + "/run"]).fileInUse == newer)
    #expect(access(.current) == .devices(["nvidia.com/gpu=GPU-a"]))
  }

  @Test("a device that is missing after a reboot is created, not left out of a new file")
  func missingDevice() throws {
    let text = ToolkitFile.text(
      version: .v1_17, gpus: ["GPU-a"], node: ("/dev/nvidia-uvm", "/dev/no-such-device"), hook: "/bin/true",
      mounts: [("/bin/sh", "/usr/lib/libcuda.so.1")])
    try scratch.write(text, to: "etc/nvidia.yaml")
    guard case .unavailable(_, let fix) = access(.current) else { throw StorageError("it is available") }
    #expect(fix.hasPrefix("sudo nvidia-modprobe"))
  }

  @Test("missing, damaged and duplicate files are told apart")
  func unusable() throws {
    func reason() -> String {
      if case .unavailable(let reason, _) = access(.current) { reason } else { "available" }
    }
    #expect(reason().hasPrefix("no CDI file"))
    try scratch.write("cdiVersion: [", to: "etc/nvidia.yaml")
    #expect(reason().hasSuffix("nvidia.yaml is damaged"))
    try describe(.v1_17, in: "etc/nvidia.yaml")
    try describe(.v1_18, in: "etc/other.yaml")
    #expect(reason().contains("both describe it"))
  }

  @Test("a device gets the link by which systemd knows it")
  func links() throws {
    for _ in 0..<2 { try DeviceLinks.ensure(for: ["/dev/null", "/bin/sh"], in: scratch.path) }
    #expect(try Folder.names(in: scratch.path) == ["1:3"])
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: scratch.path + "/1:3") == "/dev/null")
  }
}
