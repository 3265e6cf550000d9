import Market
import NodeCrypto

/// An input is a genesis file.
///
/// In the first format the network id is the hash of the bytes; in the others, it and the valid classes depend neither on
/// formatting nor on the catalogue. Within accepted limits nothing overflows: no order's total, and no slot of any time.
enum GenesisCheck {
  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let genesis: Genesis
    do {
      genesis = try Genesis(file: input)
    } catch {
      try require(!error.description.isEmpty, "an error has no text")
      return .refused
    }
    try checkID(of: genesis)
    let limits = genesis.limits
    let slots = limits.horizonMilliseconds / genesis.slotMilliseconds
    let total = genesis.total(Price(micros: limits.priceMicros), gpus: limits.gpusPerOrder, slots: slots)
    try require(total != nil, "the largest order has a total that does not fit")
    try require(slots >= 1, "the horizon is shorter than a slot")
    let last = genesis.slot(startingFrom: .maximum - genesis.slotMilliseconds)
    try require(genesis.start(of: last) <= .maximum, "the last slot starts after the last moment")
    for (position, gpuClass) in zip(genesis.gpuClassIndices, genesis.gpuClasses) {
      try require(genesis.allowsClass(at: position), "a class has no position")
      try require(genesis.gpuClass(at: position) == gpuClass, "a position gives another class")
      try require(genesis.gpuClass(named: gpuClass.id) == position, "two classes have one name")
    }
    return .accepted
  }

  private static func checkID(of genesis: Genesis) throws(BrokenProperty) {
    switch genesis.format {
    case .v1:
      let id: NetworkID = Blake2b.hash(genesis.file)
      try require(genesis.networkID == id, "the network id is not the hash of the file")
    case .v2, .v3:
      // A file at the size limit, or in UTF-16, cannot take another byte.
      let canGrow = genesis.file.count < Genesis.maximumFileBytes && !genesis.file.contains(0)
      let older = try? Genesis(file: genesis.file + (canGrow ? [UInt8(ascii: "\n")] : []), catalogueSize: 1)
      try require(older?.networkID == genesis.networkID, "a newline or the catalogue changes the network id")
      try require(older?.classNumberCount == genesis.classNumberCount, "the catalogue changes the valid classes")
    }
  }
}
