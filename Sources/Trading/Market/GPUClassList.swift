/// The GPU classes that an order names, in its order. Nearly all orders name one, which is stored inline, so copying
/// them touches no reference count.
public struct GPUClassList: Hashable, Sendable {
  private let only: GPUClassIndex?
  private let several: Several?

  private final class Several: Sendable {
    let classes: [GPUClassIndex]
    init(_ classes: [GPUClassIndex]) { self.classes = classes }
  }

  /// The list of one class.
  public init(_ gpuClass: GPUClassIndex) {
    only = gpuClass
    several = nil
  }

  /// The list of `classes`.
  public init(_ classes: some Sequence<GPUClassIndex>) {
    let classes = Array(classes)
    only = classes.count == 1 ? classes[0] : nil
    several = classes.count > 1 ? Several(classes) : nil
  }

  /// Equal classes in equal order.
  public static func == (left: Self, right: Self) -> Bool {
    left.only == right.only && left.several?.classes == right.several?.classes
  }

  /// Feeds the classes to `hasher`.
  public func hash(into hasher: inout Hasher) {
    for gpuClass in self { hasher.combine(gpuClass) }
  }
}

extension GPUClassList: RandomAccessCollection, ExpressibleByArrayLiteral {
  public init(arrayLiteral classes: GPUClassIndex...) { self.init(classes) }

  /// The index of the first class.
  public var startIndex: Int { 0 }
  /// The number of classes.
  public var endIndex: Int { only != nil ? 1 : several?.classes.count ?? 0 }

  /// The first class; nil for an empty list.
  public var first: GPUClassIndex? { only ?? several?.classes[0] }

  /// Whether the list names exactly one class, as nearly all do.
  public var isSingle: Bool { only != nil }

  /// The class at `index`.
  public subscript(index: Int) -> GPUClassIndex {
    if let several { return several.classes[index] }
    guard let only, index == 0 else { preconditionFailure("a class at \(index) of \(endIndex)") }
    return only
  }
}
