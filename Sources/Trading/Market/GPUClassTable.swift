/// The classes that a node knows, by number and by id.
struct GPUClassTable: Sendable {
  /// Ascending by number.
  let classes: [GPUClass]
  /// The number of each class.
  let indices: [GPUClassIndex]
  let indexByID: [String: GPUClassIndex]
  /// The numbers between the end of this node's catalogue and the market's own classes.
  let unknownPositions: Range<Int>

  /// - Parameters:
  ///   - catalogue: numbered from 0.
  ///   - listed: the classes of the network file, numbered from `firstListed`.
  init(catalogue: [GPUClass], listed: [GPUClass], firstListed: Int) {
    classes = catalogue + listed
    unknownPositions = catalogue.count..<firstListed
    let positions = Array(catalogue.indices) + listed.indices.map { firstListed + $0 }
    indices = positions.map { GPUClassIndex(UInt16($0)) }
    indexByID = Dictionary(uniqueKeysWithValues: zip(classes.map(\.id), indices))
  }

  /// The class with this number; nil if it is not known. O(1).
  subscript(index: GPUClassIndex) -> GPUClass? {
    let position = Int(index.position)
    if position < unknownPositions.lowerBound { return classes[position] }
    let offset = position - unknownPositions.count
    return position >= unknownPositions.upperBound && offset < classes.count ? classes[offset] : nil
  }
}
