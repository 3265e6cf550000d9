import Foundation
import NodeAPI
import Testing

/// Whether this machine has its own sources of GPUs, which a test cannot hide.
private let hasSources =
  dlopen("libnvidia-ml.so.1", RTLD_LAZY) != nil || FileManager.default.fileExists(atPath: "/opt/rocm/bin/rocm-smi")

extension NodeProcessTests {
  @Suite("The GPUs of a machine", .serialized, .sharedMarket, .timeLimit(.minutes(5)))
  struct DevicesTests {
    private let node: TestNode

    init() throws { node = try #require(SharedMarket.current).first }

    private func run(_ words: [String], on gpus: FakeGPUs) async throws -> FinishedCommand {
      try await NodeBinary.run(words + ["--data", node.directory], environment: gpus.environment)
    }

    private func devices(_ gpus: FakeGPUs) async throws -> (FinishedCommand, DevicesDocument) {
      let result = try await run(["devices", "--json"], on: gpus)
      return (result, try NodeJSON.decode(DevicesDocument.self, from: result.output.utf8))
    }

    private func offer(_ words: String, on gpus: FakeGPUs) async throws -> OrderDocument {
      let result = try await run(["offer", "--json"] + words.split(separator: " ").map(String.init), on: gpus)
      guard result.isSuccess else { throw UnexpectedResult(command: ["offer", words], result: result) }
      return try NodeJSON.decode(OrderDocument.self, from: result.output.utf8)
    }

    @Test("a machine without GPUs says so, and names the missing sources", .disabled(if: hasSources))
    func none() async throws {
      let result = try await NodeBinary.run(
        ["devices", "--data", "/nowhere"], environment: ["PATH": "/usr/bin:/bin", "LD_LIBRARY_PATH": ""])
      #expect(
        result
          == FinishedCommand(
            exit: .status(0),
            output: """
              No GPU was found on this machine.

              nvml      absent  libnvidia-ml.so.1 was not found; it comes with the NVIDIA driver
              rocm-smi  absent  rocm-smi and amd-smi were not found in PATH or in /opt/rocm/bin

              """, error: ""))
    }

    @Test("each GPU is listed with what its driver reports and with its class")
    func listed() async throws {
      let gpus = try FakeGPUs(
        nvml: "driver 550.54.15\n" + FakeGPUs.lines(2, FakeGPUs.h100) + "gpu 6138 -1 -1 -1 NVIDIA GTX 1060\n",
        rocmSMI: """
          echo 'WARNING: a card sleeps'
          echo '{"card0": {"Card Series": "AMD Instinct MI300X OAM", "Unique ID": "0xab",'
          echo '"VRAM Total Memory (B)": "206141652992", "Max Graphics Package Power (W)": "750.0"},'
          echo '"system": {"Driver version": "6.8.5"}}'
          """)
      let (result, document) = try await devices(gpus)
      #expect(result.isSuccess, "\(result)")
      var h100 = DeviceDocument(
        source: "nvml", index: 1, vendor: "NVIDIA", name: "NVIDIA H100 80GB HBM3", vramMib: 81_559)
      h100.uuid = "GPU-00000000-0000-4000-8000-000000000001"
      h100.interconnect = "nvlink"
      h100.driver = "550.54.15"
      h100.wattsPerGpu = 700
      h100.gpuClass = "h100-sxm-80g"
      var small = DeviceDocument(source: "nvml", index: 2, vendor: "NVIDIA", name: "NVIDIA GTX 1060", vramMib: 6138)
      small.uuid = "GPU-00000000-0000-4000-8000-000000000002"
      small.interconnect = "pcie"
      small.driver = "550.54.15"
      (h100.loadPercent, small.loadPercent) = (87, 87)
      (h100.drawWatts, small.drawWatts, h100.usedMib, small.usedMib) = (62, 62, 1, 1)
      var mi300x = DeviceDocument(
        source: "rocm-smi", index: 0, vendor: "AMD", name: "AMD Instinct MI300X OAM", vramMib: 196_592)
      mi300x.uuid = "0xab"
      mi300x.driver = "6.8.5"
      mi300x.wattsPerGpu = 750
      mi300x.gpuClass = "mi300x-192g"
      let classes = try await node.client.call(API.network).gpuClasses
      small.advice = GPUClassMatching.advice(name: small.name, memoryMiB: small.vramMib, among: classes)
      #expect(Array(document.devices.dropFirst()) == [h100, small, mi300x])
      #expect(document.sources.map(\.state) == [.read, .read] && document.sources.allSatisfy { $0.problems.isEmpty })

      let text = try await run(["devices"], on: gpus)
      #expect(text.isSuccess)
      let rows = text.output.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
      #expect(rows.contains("1 NVIDIA H100 80GB HBM3 81559 h100-sxm-80g nvlink 550.54.15 700"))
      #expect(rows.contains("2 NVIDIA GTX 1060 6138 none in this market pcie 550.54.15 -"))
      #expect(rows.contains("nvml read 3 GPUs"))
      #expect(rows.contains { $0.hasPrefix("NVIDIA GTX 1060 with 6138 MiB has no class in this market.") })
    }

    @Test("an offer from the hardware marks what was read as probed and what was typed as declared")
    func offered() async throws {
      let gpus = try FakeGPUs(nvml: "driver 550.54.15\n" + FakeGPUs.lines(8, FakeGPUs.h100))
      let order = try await offer("--from-hardware at 9.10 for 12h in EU-FR", on: gpus)
      #expect(order.gpuClasses == ["h100-sxm-80g"] && order.gpus == 8)
      let attributes = try #require(order.attributes)
      #expect(attributes.region == "EU-FR" && attributes.driver == "550.54.15" && attributes.wattsPerGpu == 700)
      #expect(attributes.interconnect == "nvlink" && attributes.vramMib == 81_559)
      #expect(attributes.probed == ["interconnect", "driver", "watts", "vram"])

      let typed = try await offer("from-hardware 2 h100-sxm-80g at 9.20 for 12h watts 650", on: gpus)
      #expect(typed.gpus == 2 && typed.attributes?.wattsPerGpu == 650)
      #expect(typed.attributes?.probed == ["interconnect", "driver", "vram"])
      for order in [order, typed] { _ = try await node.client.call(API.cancelOrder, order.id) }
    }

    @Test("the console has the same words and options")
    func console() async throws {
      let gpus = try FakeGPUs(nvml: "driver 1\n" + FakeGPUs.lines(1, FakeGPUs.a100))
      let result = try await NodeBinary.run(
        ["console", "--json", "--data", node.directory], environment: gpus.environment,
        input: "devices\noffer from-hardware at 9 for 1h\noffer --from-hardware at 9 for 1h\n")
      #expect(result.isSuccess, "\(result)")
      let orders = try result.output.split(separator: "\n").dropFirst().map {
        try NodeJSON.decode(OrderDocument.self, from: $0.utf8)
      }
      #expect(orders.map(\.gpuClasses) == [["a100-sxm-80g"], ["a100-sxm-80g"]])
      for order in orders { _ = try await node.client.call(API.cancelOrder, order.id) }
    }

    @Test("with GPUs of several classes one must be named, and a machine without a known class is refused")
    func severalClasses() async throws {
      let gpus = try FakeGPUs(
        nvml: "driver 1\n" + FakeGPUs.lines(4, FakeGPUs.h100) + FakeGPUs.lines(2, FakeGPUs.a100))
      let line = ["offer", "--from-hardware", "at", "9", "for", "1h"]
      #expect(
        try await run(line, on: gpus)
          == .failure(
            "error: this machine has GPUs of 2 classes (4 x h100-sxm-80g, 2 x a100-sxm-80g); name one of them: offer "
              + "from-hardware h100-sxm-80g at …"))
      let order = try await offer("--from-hardware a100-sxm-80g at 9 for 1h", on: gpus)
      #expect(order.gpus == 2)
      _ = try await node.client.call(API.cancelOrder, order.id)

      let smallA100 = "gpu 32768 400000 0 0 NVIDIA A100-SXM4-32GB\n"
      let advice =
        "NVIDIA A100-SXM4-32GB with 32768 MiB has no class in this market. The nearest class, a100-sxm-40g, has 40960 "
        + "MiB. To sell it, join or start a market whose network file has a class for it. "
        + "In a market that uses the GPU catalogue, a software update may add one."
      let refused = try await run(line, on: FakeGPUs(nvml: "driver 1\n" + smallA100))
      #expect(refused == .failure("error: none of this machine's GPUs can be offered. \(advice)"))

      let mixed = try FakeGPUs(nvml: "driver 1\n" + smallA100 + FakeGPUs.lines(1, FakeGPUs.a100))
      let placed = try await run(line + ["--json"], on: mixed)
      #expect(placed.error.contains("warning: \(advice)"))
      let partial = try NodeJSON.decode(OrderDocument.self, from: placed.output.utf8)
      #expect(partial.gpus == 1)
      _ = try await node.client.call(API.cancelOrder, partial.id)
    }

    @Test("GPUs that are divided into instances are shown but not offered")
    func partitioned() async throws {
      let gpus = try FakeGPUs(
        nvml: "driver 1\ngpu 81559 700000 1 18 NVIDIA H100 80GB HBM3\n" + FakeGPUs.lines(1, FakeGPUs.h100))
      let (_, document) = try await devices(gpus)
      #expect(document.devices.map(\.partitioned) == [true, false])
      #expect(document.devices.map(\.gpuClass) == [nil, "h100-sxm-80g"])
      let order = try await offer("--from-hardware at 9 for 1h", on: gpus)
      #expect(order.gpus == 1)
      _ = try await node.client.call(API.cancelOrder, order.id)
    }

    @Test(
      "a failing library is reported with its status",
      arguments: [
        (nil, "nvmlInit_v2: NVML_ERROR_DRIVER_NOT_LOADED (9): the NVIDIA driver is not loaded"),
        (
          "fail nvmlInit_v2 18\n",
          "nvmlInit_v2: NVML_ERROR_LIB_RM_VERSION_MISMATCH (18): the library and driver versions differ; "
            + "reboot if you have just upgraded the driver"
        ),
        (
          "fail nvmlDeviceGetCount_v2 999\n",
          "nvmlDeviceGetCount_v2: NVML_ERROR_UNKNOWN (999): internal driver error"
        ),
        ("fail nvmlDeviceGetCount_v2 77\n", "nvmlDeviceGetCount_v2: unknown NVML status 77"),
      ])
    func failed(description: String?, detail: String) async throws {
      let gpus = try FakeGPUs(nvml: description)
      let (result, document) = try await devices(gpus)
      #expect(result.exit == .status(1))
      #expect(document.devices.isEmpty)
      #expect(document.sources.first?.state == .failed && document.sources.first?.detail == detail)
      let refused = try await run(["offer", "--from-hardware", "at", "9", "for", "1h"], on: gpus)
      #expect(refused.error.hasPrefix("error: no GPU was found on this machine (nvml: \(detail)"))
    }

    @Test("a lost GPU is reported as a problem, and the others are listed")
    func lost() async throws {
      let gpus = try FakeGPUs(
        nvml: "driver 1\n" + FakeGPUs.lines(3, FakeGPUs.h100)
          + "fail nvmlDeviceGetHandleByIndex_v2 15 1\nfail nvmlDeviceGetEnforcedPowerLimit 4 2\n")
      let (result, document) = try await devices(gpus)
      #expect(result.isSuccess)
      #expect(document.devices.map(\.index) == [0, 2])
      #expect(document.devices.map(\.wattsPerGpu) == [700, nil])
      #expect(
        document.sources.first?.problems == [
          "GPU 1: nvmlDeviceGetHandleByIndex_v2: NVML_ERROR_GPU_IS_LOST (15): the GPU has fallen off the bus",
          "GPU 2: nvmlDeviceGetEnforcedPowerLimit: NVML_ERROR_NO_PERMISSION (4): this user does not have permission",
        ])
    }

    @Test("a GPU in MIG mode is listed though its memory may not be read, and rocm-smi without a driver is absent")
    func ordinaryUser() async throws {
      let (result, document) = try await devices(
        FakeGPUs(
          nvml: "driver 1\ngpu 81559 700000 1 18 NVIDIA H100 80GB HBM3\nfail nvmlDeviceGetMemoryInfo 4\n",
          rocmSMI: "echo 'ERROR:root:Driver not initialized (amdgpu not found in modules)' >&2"))
      #expect(result.isSuccess && document.devices.map(\.partitioned) == [true])
      #expect(document.sources.map(\.state) == [.read, .absent])
    }

    @Test("a failing rocm-smi is reported and does not hide the other source's GPUs")
    func rocmFailures() async throws {
      let nvml = "driver 1\n" + FakeGPUs.lines(1, FakeGPUs.h100)
      for (script, detail) in [
        ("echo 'ERROR:root:Permission denied'; exit 2", "ended with status 2: ERROR:root:Permission denied"),
        ("echo 'no access' >&2; kill -s TERM $$", "ended with signal SIGTERM: no access"),
        ("echo nonsense", "printed no JSON document"),
        ("echo '{\"card0\": [1]}'", "printed JSON in an unexpected format"),
      ] {
        let (result, document) = try await devices(try FakeGPUs(nvml: nvml, rocmSMI: script))
        #expect(result.exit == .status(1))
        #expect(document.devices.count == 1)
        #expect(document.sources.last?.detail?.hasSuffix("/rocm-smi \(detail)") == true, "\(document.sources)")
      }
    }

    @Test("a driver and a rocm-smi that hang end with their deadline")
    func hanging() async throws {
      let gpus = try FakeGPUs(nvml: "hang nvmlDeviceGetCount_v2\n", rocmSMI: "exec sleep 1000")
      let (result, document) = try await devices(gpus)
      #expect(result.exit == .status(1))
      let details = document.sources.compactMap(\.detail)
      #expect(details.first == "it did not respond within 40 s; the driver may be hung")
      #expect(details.last?.hasSuffix("/rocm-smi: it did not end within 40 s") == true)
    }
  }

  @Suite("The version")
  struct VersionTests {
    @Test("it contains the commit, or says that it is a developer's build")
    func version() async throws {
      let result = try await NodeBinary.run(["--version"])
      #expect(result.isSuccess)
      #expect(
        result.output.wholeMatch(of: #/\d+\.\d+\.\d+ \((development|commit [0-9a-f]{12,40}(-dirty)?)\)\n/#) != nil)
    }
  }
}
