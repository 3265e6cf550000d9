import Market
import NodeAPI
import Testing

@testable import APIFixtures

@Suite("GPUs in the catalogue")
struct GPUCatalogueTests {
  private let catalogue = GPUCatalogue.classes.map {
    NetworkDocument.GPUClassDocument(
      id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMib: $0.vramMiB,
      boardPowerWatts: $0.boardPowerWatts)
  }

  @Test("every common GPU has a class of its own, and no older catalogue gives it another")
  func coverage() throws {
    var taken: Set<String> = []
    for gpu in try GPUModel.all() {
      let found = GPUClassMatching.gpuClass(name: gpu.driverName, memoryMiB: gpu.memoryMiB, among: catalogue)
      let number = try #require(catalogue.firstIndex { $0.id == found }, "\(gpu.driverName)")
      #expect(taken.insert(catalogue[number].id).inserted, "\(gpu.driverName)")
      let older = Array(catalogue.prefix(number))
      #expect(GPUClassMatching.gpuClass(name: gpu.driverName, memoryMiB: gpu.memoryMiB, among: older) == nil)
    }
  }

  @Test("a custom class keeps its GPUs when the catalogue gains the model")
  func custom() {
    let own = NetworkDocument.GPUClassDocument(
      id: "custom-l4", vendor: "NVIDIA", model: "L4", interface: "PCIe", vramMib: 23_034, boardPowerWatts: 72)
    #expect(GPUClassMatching.gpuClass(name: "NVIDIA L4", memoryMiB: 24_576, among: catalogue + [own]) == "custom-l4")
  }
}
