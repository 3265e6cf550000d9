import Market
import MarketFiles
import NodeAPI
import Testing
import WorkerProtocol

@testable import Testnet

@Suite("Stand-in GPUs") struct StandInGPUTests {
  @Test("a provider has a GPU for each that it offers, and some more of the same classes")
  func enough() throws {
    let genesis = try testnetGenesis()
    let data = try MarketData(realFiles(), genesis: genesis)
    let offers = data.offers.map(ReplayPlan.PlannedOffer.init)
    for (index, hand) in ReplayPlan.deal(offers, to: 2).enumerated() {
      let gpus = StandInGPUs.of(hand, node: index + 1, genesis: genesis)
      #expect(Set(gpus.map(\.id)).count == gpus.count)
      var left = Dictionary(grouping: gpus) { gpuClass(of: $0, genesis: genesis) }.mapValues(\.count)
      for machine in hand.map(\.machine) { left[machine.gpuClass, default: 0] -= Int(machine.gpus) }
      #expect(Set(left.values) == [Int(StandInGPUs.sparePerClass)])
    }
  }

  @Test("GPUs of a former run stay, and new ones have other names")
  func kept() throws {
    let genesis = try testnetGenesis()
    let offers = try MarketData(smallFiles, genesis: genesis).offers.map(ReplayPlan.PlannedOffer.init)
    let first = StandInGPUs.of(offers, node: 2, genesis: genesis)
    let second = StandInGPUs.of(offers, node: 2, genesis: genesis, kept: first)
    #expect(first.count == 10 + 2 + 2 * 2)
    #expect(second.prefix(first.count) == first[...])
    #expect(Set(second.map(\.id)).count == 2 * first.count)
  }

  @Test("each class of the network has a board that is recognized as one of it")
  func names() throws {
    let genesis = try testnetGenesis()
    for expected in genesis.gpuClasses {
      let board = LeasedGPUDocument(
        id: "a", name: StandInGPUs.boardName(of: expected), memoryMib: Int64(expected.vramMiB))
      #expect(gpuClass(of: board, genesis: genesis) == expected.id, "\(board.name)")
    }
  }

  /// The class that a node finds for a GPU.
  private func gpuClass(of gpu: LeasedGPUDocument, genesis: Genesis) -> String {
    let classes = genesis.gpuClasses.map {
      NetworkDocument.GPUClassDocument(
        id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMib: $0.vramMiB,
        boardPowerWatts: $0.boardPowerWatts)
    }
    return GPUClassMatching.gpuClass(name: gpu.name, memoryMiB: gpu.memoryMib, among: classes) ?? "none"
  }
}
