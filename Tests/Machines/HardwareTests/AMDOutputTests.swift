import Testing

@testable import Hardware

@Suite("The output of rocm-smi and amd-smi")
struct AMDOutputTests {
  private func read(_ text: String) throws -> AMDOutput { try AMDOutput(rocmSMI: Array(text.utf8)) }

  @Test("cards are read in the order of their numbers, whatever the case of the names")
  func cards() throws {
    let output = try read(
      """
      {"card10": {"Card Series": "AMD Instinct MI300X OAM", "Card Model": "0x74a1", "Unique ID": "0xab",
                  "VRAM Total Memory (B)": "206141652992", "VRAM Total Used Memory (B)": "1",
                  "Max Graphics Package Power (W)": "750.0"},
       "card2": {"Card series": "0x740f", "Card model": "AMD INSTINCT MI250 (MCM) OAM AC MBA",
                 "VRAM Total Memory (B)": "68702699520", "Max Graphics Package Power (W)": "559.5"},
       "system": {"Driver version": "6.8.5"}}
      """)
    #expect(output.problems.isEmpty)
    var first = GPUDevice(
      source: .rocmSMI, index: 2, vendor: "AMD", name: "AMD INSTINCT MI250 (MCM) OAM AC MBA", memoryMiB: 65_520)
    first.driver = "6.8.5"
    first.powerCapWatts = 560
    var second = GPUDevice(
      source: .rocmSMI, index: 10, vendor: "AMD", name: "AMD Instinct MI300X OAM", memoryMiB: 196_592)
    second.driver = "6.8.5"
    second.uuid = "0xab"
    second.powerCapWatts = 750
    #expect(output.devices == [first, second])
  }

  @Test("the partitions of a board are told by its id or by its address")
  func partitions() throws {
    let cards = [("a", "05:00.0"), ("b", "05:00.1"), ("c", "06:00.0"), ("d", "07:00.0"), ("d", "08:00.0")].enumerated()
      .map {
        #""card\#($0)": {"Card Series": "MI300X", "VRAM Total Memory (B)": "206141652992", "Unique ID": "0x\#($1.0)", "PCI Bus": "\#($1.1)"}"#
      }
    #expect(
      try read("{\(cards.joined(separator: ","))}").devices.map(\.isPartitioned) == [true, true, false, true, true])
  }

  @Test("amd-smi is read in its earlier and its later form", arguments: ["[GPU]", "a warning\n{\"gpu_data\": [GPU]}"])
  func amdSMI(form: String) throws {
    let gpu = """
      {"gpu": 0, "asic": {"market_name": "AMD Instinct MI300X", "asic_serial": "0x0AB"}, "driver": {"version": "N/A"},
       "vram": {"size": {"value": 196592, "unit": "MB"}}, "limit": {"max_power": {"value": 750, "unit": "W"}}}
      """
    var wanted = GPUDevice(source: .amdSMI, index: 0, vendor: "AMD", name: "AMD Instinct MI300X", memoryMiB: 196_592)
    (wanted.uuid, wanted.powerCapWatts) = ("0xab", 750)
    #expect(try AMDOutput(amdSMI: Array(form.replacing("GPU", with: gpu).utf8)).devices == [wanted])
  }

  @Test("warnings before the document are ignored")
  func warnings() throws {
    let output = try read(
      "\nWARNING: AMD GPU device(s) is/are in a low-power state. Check power control/runtime_status\n\n"
        + "{\"card0\": {\"Card Series\": \"a\", \"VRAM Total Memory (B)\": \"1048576\"}}\n")
    #expect(output.devices.map(\.memoryMiB) == [1])
  }

  @Test("a machine without an AMD GPU is no error")
  func none() throws {
    #expect(try read("WARNING: No JSON data to report\n").devices.isEmpty)
    #expect(try read("{}").devices.isEmpty)
  }

  @Test(
    "a card without a name or memory is a problem, and the others are read",
    arguments: [
      (#"{"card0": {"VRAM Total Memory (B)": "1048576"}}"#, "card 0: it does not report its name"),
      (#"{"card0": {"Card Series": "N/A", "VRAM Total Memory (B)": "1"}}"#, "card 0: it does not report its name"),
      (#"{"card0": {"Card Series": "a"}}"#, "card 0: it does not report its memory"),
      (#"{"card0": {"Card Series": "a", "VRAM Total Memory (B)": "N/A"}}"#, "card 0: it does not report its memory"),
      (#"{"card0": {"Card Series": "a", "VRAM Total Memory (B)": "-5"}}"#, "card 0: it does not report its memory"),
    ])
  func incomplete(text: String, problem: String) throws {
    let output = try read(text)
    #expect(output.devices.isEmpty)
    #expect(output.problems == [problem])
  }

  @Test("a power that is no number of watts is not told", arguments: ["N/A", "", "x", "-1", "99999999", "1e9", "7.x"])
  func power(text: String) throws {
    let output = try read(
      #"{"card0": {"Card Series": "a", "VRAM Total Memory (B)": "1048576", "Max Graphics Package Power (W)": "\#(text)"}}"#
    )
    #expect(output.devices.map(\.powerCapWatts) == [nil])
  }

  @Test(
    "other output is refused with a reason",
    arguments: [
      ("", AMDOutput.OutputError.noDocument), ("ERROR:root:Driver not initialized", .noDocument),
      ("{\"card0\": {\"Card Series\": \"a\"", .malformed), ("{\"card0\": 7}", .malformed),
      ("{\"card0\": {\"Card Series\": 7}}", .malformed), ("{\u{0}", .malformed),
    ])
  func malformed(text: String, error: AMDOutput.OutputError) {
    #expect(throws: error) { try read(text) }
  }
}

@Suite("The states of NVML's calls")
struct NVMLStatusTests {
  @Test("each is described by its name in the reference and its number")
  func names() {
    #expect(
      NVMLStatus(rawValue: 15).description == "NVML_ERROR_GPU_IS_LOST (15): the GPU has fallen off the bus")
    let known: [Int32] = Array(1...29) + [999]
    let texts = Set(known.map { NVMLStatus(rawValue: $0).description })
    #expect(texts.count == known.count)
    #expect(texts.allSatisfy { $0.hasPrefix("NVML_ERROR_") })
    #expect(NVMLStatus(rawValue: 30).description == "unknown NVML status 30")
  }
}
