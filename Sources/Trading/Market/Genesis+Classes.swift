/// A market's GPU classes. Nodes of different versions know different parts of the catalogue. What
/// all nodes must agree on may therefore use only ``allowsClass(at:)``, ``allowsClass(named:)`` and
/// ``maximumClassesPerBid``.
extension Genesis {
  /// The word that stands for all classes in a bid.
  public static let anyClass = "any"

  /// Refuses a class that has the name ``anyClass``: a bid for it would be one for all classes. The markets that exist
  /// stay as they are, so only a new node checks this.
  ///
  /// - Throws: ``GenesisError`` naming the class.
  public func checkClassNames() throws(GenesisError) {
    guard gpuClass(named: Self.anyClass) == nil else {
      throw .field(
        "gpu_classes.id", value: "\"\(Self.anyClass)\"",
        allowed: "any other id; this one is reserved to mean all classes")
    }
  }

  /// The classes that this node knows, ascending by number.
  public var gpuClasses: [GPUClass] { classTable.classes }

  /// The numbers of ``gpuClasses``, in the same order. They may have a gap.
  public var gpuClassIndices: [GPUClassIndex] { classTable.indices }

  /// The numbers that are valid in orders although this node does not know their classes.
  public var unknownClassIndices: [GPUClassIndex] { classTable.unknownPositions.map { GPUClassIndex(UInt16($0)) } }

  /// The video memory of one GPU in MiB, by class number; 0 for a class that this node does not know.
  public var classVRAMMiB: [UInt32] {
    let count = gpuClassIndices.last.map { Int($0.position) + 1 } ?? 0
    var sizes = [UInt32](repeating: 0, count: count)
    for (index, gpuClass) in zip(gpuClassIndices, gpuClasses) {
      sizes[Int(index.position)] = UInt32(clamping: gpuClass.vramMiB)
    }
    return sizes
  }

  /// The number of the class named `id`; nil if this node does not know it.
  public func gpuClass(named id: String) -> GPUClassIndex? { classTable.indexByID[id] }

  /// The class with this number. For one that this node does not know, a placeholder with an id such as `unknown-70`.
  public func gpuClass(at index: GPUClassIndex) -> GPUClass {
    classTable[index]
      ?? GPUClass(id: "unknown-\(index.position)", vendor: "", model: "", interface: "", vramMiB: 0, boardPowerWatts: 0)
  }

  /// Whether this node knows the class, and so can show and trade it.
  public func knowsClass(at index: GPUClassIndex) -> Bool { classTable[index] != nil }

  /// How many class numbers are valid in this market, from 0. The same on every node.
  public var classNumberCount: Int { classTable.classes.count + classTable.unknownPositions.count }

  /// Whether an order may name this class. The same on every node.
  public func allowsClass(at index: GPUClassIndex) -> Bool { Int(index.position) < classNumberCount }

  /// Whether the terms of a trade may name this class. The same on every node.
  public func allowsClass(named id: String) -> Bool {
    guard format.hasCatalogue else { return gpuClass(named: id) != nil }
    return GenesisDocument.isClassID(id) && !id.hasPrefix("-")
  }

  /// The most classes that a bid may name. A bid for any class names the whole catalogue.
  public var maximumClassesPerBid: Int { format.hasCatalogue ? 256 : 64 }
}
