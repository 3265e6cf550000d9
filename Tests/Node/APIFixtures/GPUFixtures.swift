import Foundation
import Market
import NodeAPI
import TestFiles
import WorkerProtocol

private let repository = repositoryRoot

/// The classes of the local testnet.
func testnetClasses() throws -> [NetworkDocument.GPUClassDocument] {
  let file = try Data(contentsOf: repository.appendingPathComponent("Testnet/network.json"))
  return try Genesis(file: Array(file)).gpuClasses.map {
    NetworkDocument.GPUClassDocument(
      id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMib: $0.vramMiB,
      boardPowerWatts: $0.boardPowerWatts)
  }
}

/// A row of `Tests/Fixtures/gpu-models.csv`.
struct GPUModel {
  let driverName: String
  let memoryMiB: Int64
  /// A class for exactly this GPU.
  let ownClass: NetworkDocument.GPUClassDocument
  let testnetClass: String?

  static func all() throws -> [GPUModel] {
    let file = repository.appendingPathComponent("Tests/Fixtures/gpu-models.csv")
    let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
    let rows = lines.filter { !$0.hasPrefix("#") }.dropFirst()
    return rows.enumerated().compactMap { number, row in
      let cells = row.components(separatedBy: ",")
      guard let memoryMiB = Int64(cells[1]) else { return nil }
      let ownClass = NetworkDocument.GPUClassDocument(
        id: "row-\(number)", vendor: cells[3], model: cells[4], interface: cells[5], vramMib: memoryMiB,
        boardPowerWatts: 1)
      return GPUModel(
        driverName: cells[0], memoryMiB: memoryMiB, ownClass: ownClass, testnetClass: cells[6].isEmpty ? nil : cells[6])
    }
  }
}

/// What comes with one GPU: 8 cores, this much RAM and 250 GB of disk, all measured.
func machineDocument(gigabytes: Int64 = 64, _ change: (inout MachineDocument) -> Void = { _ in }) -> MachineDocument {
  var machine = MachineDocument(gpus: 1)
  machine.millicores = 8000
  machine.memoryMib = MemoryText.mebibytes(bytes: gigabytes * 1_000_000_000)
  machine.diskMib = MemoryText.parse("250g")
  machine.measured = [.cores, .memory, .disk]
  change(&machine)
  return machine
}
