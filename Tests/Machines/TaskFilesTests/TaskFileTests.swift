import Foundation
import Jobs
import Market
import NodeAPI
import TestFiles
import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("Tasks as SkyPilot has them")
struct TaskFileTests {
  func read(_ bytes: some Sequence<UInt8>) throws -> TaskFile {
    var file = TaskFile(
      classes: [("h100-sxm-80g", 81_559), ("a100-sxm-80g", 81_920), ("a100-sxm-40g", 40_960)].map {
        .init(
          id: $0, vendor: "NVIDIA", model: $0.prefix(4).uppercased(), interface: "SXM", vramMib: $1, boardPowerWatts: 1)
      })
    try file.read(Array(bytes))
    return file
  }

  @Test(
    "accelerators are read in all their forms",
    arguments: [
      ("accelerators: H100:8", ["0: 8 h100-sxm-80g"]), ("accelerators: {A100-80GB: 2}", ["0: 2 a100-sxm-80g"]),
      ("accelerators: {H100:1, L4:1, A100-40GB:4}", ["0: 1 h100-sxm-80g", "0: 4 a100-sxm-40g"]),
      ("accelerators: ['H100:0.5', A100]", ["0: 1 h100-sxm-80g", "1: 1 a100-sxm-80g a100-sxm-40g"]),
      ("accelerators: nvidia-a100-SXM4-80GB:8", ["0: 8 a100-sxm-80g"]),
      ("accelerators: H100-MEGA:8", ["0: 8 h100-sxm-80g"]),
      ("accelerators: NVIDIA:40GB:2", ["0: 2 a100-sxm-40g"]),
      ("accelerators: L40S:4", ["0: 4 h100-sxm-80g a100-sxm-80g"]),
      ("<<: {accelerators: T4}", ["0: 1 h100-sxm-80g a100-sxm-80g a100-sxm-40g"]),
      ("accelerators: 80GB+", ["0: 1 h100-sxm-80g a100-sxm-80g"]),
      (
        "any_of: [{infra: aws}, {accelerators: 'A100-40GB:2'}]\n  accelerators: H100",
        ["0: 1 h100-sxm-80g", "0: 2 a100-sxm-40g"]
      ),
      ("ordered: [{accelerators: A100-40GB}, {accelerators: H100}]", ["0: 1 a100-sxm-40g", "1: 1 h100-sxm-80g"]),
    ])
  func accelerators(line: String, kinds: [String]) throws {
    #expect(
      try read("resources:\n  \(line)".utf8).task.resources.map {
        "\($0.rank): \($0.gpus) \($0.gpuClasses.joined(separator: " "))"
      } == kinds)
  }

  @Test(
    "GPUs are named as people say them",
    arguments: [
      ("4090", "rtx4090-48g rtx4090-24g"), ("RTX 4090 24GB", "rtx4090-24g"), ("A6000", "rtxa6000-48g"),
      ("A10", "a10-24g"),
      ("A10G", "a10g-24g"), ("V100-32GB", "v100-sxm-32g"), ("RTX6000-Ada", "rtx6000ada-48g"), ("MI300", "mi300x-192g"),
      ("H100_NVL", "h100-nvl-94g"), ("GeForce RTX 3060 Ti", "rtx3060ti-8g"), ("-", ""),
    ])
  func names(name: String, ids: String) {
    let classes = GPUCatalogue.classes.map {
      AcceleratorName.GPUClass(
        id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMib: $0.vramMiB, boardPowerWatts: 1)
    }
    #expect(AcceleratorName(name).matches(among: classes).joined(separator: " ") == ids)
  }

  @Test("options name GPUs and ports as SkyPilot's do, and a virtual machine's image is replaced with a warning")
  func options() throws {
    let file = try read("resources: {accelerators: tpu-v2-8, ports: 80, image_id: ami-1}".utf8)
    let one = try LaunchOptions.parse(["--gpus", "H100:8", "--serve", "8080:80"]).task(from: file, environment: [:]).0
      .resources[0]
    #expect(one.gpus == 8 && one.gpuClasses == ["h100-sxm-80g"] && one.forwards == [.init(local: 8080, remote: 80)])
    #expect(one.image == nil && file.warnings.first?.contains("virtual machine") == true)
  }

  @Test("a whole task is read, also in UTF-16 with CRLF, and what means nothing is named once")
  func whole() throws {
    let text = """
      resources:
        any_of: [{cloud: aws}, {cloud: gcp}]
        disk_size: 1TB
        image_id: docker:ubuntu:22.04
        ports: [80, 90-91]
        max_hourly_cost: 2.5
        autostop: {idle_minutes: 10, wait_for: none}
      file_mounts: {~/data: /$FOLDER}
      envs: {FOLDER: usr, RATE: 1e-3}
      secrets: {KEY: null}
      run: |
        one
        two
      """
    var file = try read(text.utf8)
    #expect(try read(#require(text.replacing("\n", with: "\r\n").data(using: .utf16))).task == file.task)
    file.resolveSources(with: ["FOLDER": "usr"])
    #expect(file.ignored == ["cloud", "autostop.wait_for"])
    #expect(throws: CommandFailure.self) { try LaunchOptions.parse([]).task(from: file, environment: ["KEY": "k"]) }
    let (task, variables) = try LaunchOptions.parse(["--secret", "KEY"]).task(from: file, environment: ["KEY": "k"])
    #expect(
      variables == ["FOLDER": "usr", "RATE": "1e-3", "KEY": "k"]
        && task.mounts == [.init(source: "/usr", target: "./data")])
    let one = task.resources[1]
    #expect(one.image == "ubuntu:22.04" && one.ports == [80, 90, 91])
    #expect([one.diskBytes, one.hourlyMicros, one.idleMs.milliseconds] == [1_000_000_000_000, 2_500_000, 600_000])
  }

  @Test(
    "what cannot be done is refused by name",
    arguments: [
      ("num_nodes: 33", "num_nodes in line 1 is \"33\""), ("file_mounts: {/a: {mode: COPY}}", "source or name"),
      ("file_mounts: {/a: {name: b, store: tape}}", "gcs"), ("rnu: date", "\"rnu\""),
      ("resources: {accelerators: MI300}", "none of the task's"),
      ("resources: {accelerators: tpu-v2-8}", "none of the task's"),
      ("", "key: value"),
      ("resources: {accelerators: 'H100:nan'}", "1 to 4096"), ("resources: {ports: 9-1}", "ports"),
      ("a: 1\n---\nb: 2", "pipeline of 2 tasks"),
      ("outputs: ../x", "inside the working directory"), ("envs: {'A;B': 1}", "A;B"),
      ("secrets: ['secrets:KEY']", "KEY has no value"),
    ])
  func refused(text: String, words: String) {
    let error = #expect(throws: (any Error).self) {
      try LaunchOptions.parse([]).task(from: read(text.utf8), environment: [:])
    }
    #expect(error.map { "\($0)" }?.contains(words) == true, "\(error as Any)")
  }

  @Test("what .gitignore leaves out stays here, and so does the node's directory")
  func files() throws {
    let directory = try TemporaryDirectory()
    try FileManager.default.createDirectory(atPath: directory.path + "/node", withIntermediateDirectories: true)
    for name in [".gitignore", "a b.py", "a.log", "keep.log", "node/identity.key"] {
      try "*.log\r\n!keep.log".write(toFile: directory.path + "/" + name, atomically: false, encoding: .utf8)
    }
    #expect(
      try LocalFiles(directory.path, without: directory.path + "/node").names == [".gitignore", "a b.py", "keep.log"])
    try FileManager.default.createSymbolicLink(atPath: directory.path + "/data", withDestinationPath: "../data")
    try FileManager.default.createSymbolicLink(atPath: directory.path + "/hosts", withDestinationPath: "/etc/hosts")
    let files = try LocalFiles(directory.path, without: directory.path + "/node")
    #expect(try files.leftOut() == ["a.log", "node/"] && files.brokenLinks == ["data", "hosts"])
    #expect(throws: CommandFailure.self) {
      try LocalFiles(directory.path + "/node/identity.key", without: directory.path + "/node")
    }
  }
}
