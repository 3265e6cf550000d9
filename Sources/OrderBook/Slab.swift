import CMemory
import Glibc

/// A growing array of trivial values with 32-bit indexes: the only type of the book that holds pointers.
///
/// Invariants:
///
/// 1. While `mappedBytes` is 0, `base` lies `lead` bytes into memory from `realloc` that has room for `capacity` elements
///    behind it, at the beginning of a cache line; or it dangles while `capacity` is 0. Otherwise `base` is the beginning
///    of a mapping of its own of so many bytes, which hold `capacity` elements. `deinit` gives the memory back once.
/// 2. Elements below `count` are initialized; `0 <= count <= capacity`.
/// 3. Every access checks its index against `count`: an index from a bug ends the process instead of reading elsewhere.
/// 4. No pointer leaves a method: elements go in and out as copies, or are lent as a `Span`.
///
/// Elements are `BitwiseCopyable`, so they can be moved as bytes and need no destruction. Small slabs grow by doubling, larger
/// ones by a sixteenth. From 4 MiB on a slab reserves address space for four times as much, of which only the pages in use take
/// memory: it grows in place, and in huge pages where the system has them, so that a random access misses fewer address
/// translations. A million orders rebuild a fifth faster with it. When the space is full the pages move to a larger one, and no
/// element is copied.
struct Slab<Element: BitwiseCopyable>: ~Copyable {
  private var base: UnsafeMutablePointer<Element>
  /// The number of elements.
  private(set) var count: Int32 = 0
  private var capacity: Int32 = 0
  private var lead = 0
  private var mappedBytes = 0

  private static var lineBytes: Int { 64 }
  /// A slab that needs more bytes has a mapping.
  private static var mappedFrom: Int { 4 << 20 }
  private static var hugePageBytes: Int { 2 << 20 }

  /// An empty slab, which owns no memory.
  init() { base = UnsafeMutablePointer(bitPattern: MemoryLayout<Element>.alignment)! }

  /// A slab with the same elements in memory of its own. O(count).
  init(copying other: borrowing Slab) {
    self.init()
    guard other.count > 0 else { return }
    reserve(other.count)
    base.initialize(from: other.base, count: Int(other.count))
    count = other.count
  }

  deinit {
    release()
  }

  /// The element at `index`, which must be below ``count``.
  subscript(index: Int32) -> Element {
    @inline(__always)
    get { address(index).pointee }
    @inline(__always)
    set { address(index).pointee = newValue }
  }

  /// Starts loading an element that will be read soon. An index out of bounds does no harm.
  @inline(__always)
  func prefetch(_ index: Int32) { prefetch_line(base + Int(index)) }

  /// Lends `length` elements from `first` on to `body`.
  @inline(__always)
  func withElements<Result>(from first: Int32, count length: Int32, _ body: (Span<Element>) -> Result) -> Result {
    precondition(0 <= first && 0 <= length && first &+ length <= count, "a slab has no such elements")
    let elements = UnsafeBufferPointer(start: base + Int(first), count: Int(length))
    return body(elements.span)
  }

  /// Adds an element at the end and gives its index. O(1) amortized.
  @inline(__always)
  mutating func append(_ element: Element) -> Int32 {
    if count == capacity { reserve(count + 1) }
    (base + Int(count)).initialize(to: element)
    count += 1
    return count - 1
  }

  /// Adds `length` elements and gives the index of the first. O(length).
  mutating func appendRun(_ length: Int32, repeating element: Element) -> Int32 {
    if count + length > capacity { reserve(count + length) }
    (base + Int(count)).initialize(repeating: element, count: Int(length))
    count += length
    return count - length
  }

  /// Moves the elements from `start` up to `end`, all but the last of them, one place up: the last one is overwritten.
  @inline(__always)
  mutating func moveUp(from start: Int32, to end: Int32) {
    precondition(0 <= start && start < end && end <= count, "a slab has no such elements")
    (base + Int(start) + 1).update(from: base + Int(start), count: Int(end - start) - 1)
  }

  /// Moves the elements from `start` up to `end`, all but the first of them, one place down: the first is overwritten.
  @inline(__always)
  mutating func moveDown(from start: Int32, to end: Int32) {
    precondition(0 <= start && start < end && end <= count, "a slab has no such elements")
    (base + Int(start)).update(from: base + Int(start) + 1, count: Int(end - start) - 1)
  }

  @inline(__always)
  private func address(_ index: Int32) -> UnsafeMutablePointer<Element> {
    precondition(UInt32(bitPattern: index) < UInt32(bitPattern: count), "a slab has no such element")
    return base + Int(index)
  }

  private func release() {
    if mappedBytes > 0 {
      munmap(base, mappedBytes)
    } else if capacity > 0 {
      free(UnsafeMutableRawPointer(base) - lead)
    }
  }

  @inline(never)
  private mutating func reserve(_ wanted: Int32) {
    precondition(wanted > 0 && wanted <= 1 << 30, "a slab has room for 2^30 elements")
    if Int(wanted) * MemoryLayout<Element>.stride > Self.mappedFrom { return map(wanted) }
    let larger = max(wanted, min(capacity < 4096 ? 2 * max(capacity, 8) : capacity + capacity / 16, 1 << 30))
    let bytes = Int(larger) * MemoryLayout<Element>.stride + Self.lineBytes
    guard let memory = realloc(capacity > 0 ? UnsafeMutableRawPointer(base) - lead : nil, bytes) else {
      fatalError("there is no memory for \(larger) elements of \(MemoryLayout<Element>.stride) bytes")
    }
    // An element as large as a cache line lies in one, not in two. The allocator may have moved the
    // bytes to a different distance from a line's beginning.
    let newLead = (0 &- Int(bitPattern: memory)) & (Self.lineBytes - 1)
    if newLead != lead {
      memmove(memory + newLead, memory + lead, Int(count) * MemoryLayout<Element>.stride)
      lead = newLead
    }
    base = (memory + lead).bindMemory(to: Element.self, capacity: Int(larger))
    capacity = larger
  }

  /// Moves the elements into a mapping that has address space for four times `wanted` elements.
  private mutating func map(_ wanted: Int32) {
    let stride = MemoryLayout<Element>.stride
    let larger = min(4 * Int(wanted), 1 << 30)
    let bytes = Self.roundedUp(larger * stride)
    guard
      let space = mmap(
        nil, bytes + Self.hugePageBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0),
      space != MAP_FAILED
    else { fatalError("there is no memory for \(larger) elements of \(stride) bytes") }
    // A huge page lies at a multiple of its size. What is left over at both ends goes back.
    let head = (0 &- Int(bitPattern: space)) & (Self.hugePageBytes - 1)
    let start = space + head
    if head > 0 { munmap(space, head) }
    munmap(start + bytes, Self.hugePageBytes - head)
    // Advice, which a system without huge pages ignores.
    madvise(start, bytes, MADV_HUGEPAGE)
    let used = Self.roundedUp(Int(count) * stride)
    if mappedBytes > 0, move_pages_to(base, used, start) != 0 {
      if used < mappedBytes { munmap(UnsafeMutableRawPointer(base) + used, mappedBytes - used) }
    } else {
      start.copyMemory(from: base, byteCount: Int(count) * stride)
      release()
    }
    lead = 0
    mappedBytes = bytes
    base = start.bindMemory(to: Element.self, capacity: larger)
    capacity = Int32(larger)
  }

  private static func roundedUp(_ bytes: Int) -> Int { (bytes + hugePageBytes - 1) & ~(hugePageBytes - 1) }
}

extension Slab where Element == UInt64 {
  /// Makes all elements 0.
  @inline(__always)
  mutating func clear() { base.update(repeating: 0, count: Int(count)) }

  /// The first index from `first` on whose element is at least `least`; there must be one.
  @inline(__always)
  func firstIndex(from first: Int32, atLeast least: UInt64) -> Int32 {
    let elements = base
    let count = UInt32(bitPattern: count)
    var index = first
    while true {
      precondition(UInt32(bitPattern: index) < count, "a slab has no such element")
      if elements[Int(index)] >= least { return index }
      index &+= 1
    }
  }

  /// Inserts `element` at `index`. The elements from there on move up by one, as far as the first `gap`, which is
  /// overwritten; there must be one.
  ///
  /// - Returns: the index of the gap.
  @inline(__always)
  mutating func push(_ element: UInt64, at index: Int32, upTo gap: UInt64) -> Int32 {
    let elements = base
    let count = UInt32(bitPattern: count)
    var (carried, index) = (element, index)
    while true {
      precondition(UInt32(bitPattern: index) < count, "a slab has no such element")
      let next = elements[Int(index)]
      elements[Int(index)] = carried
      if next == gap { return index }
      carried = next
      index &+= 1
    }
  }

  /// Removes the element at `index`. The elements behind it move down by one, as far as the first that `stays` where it
  /// is; a `gap` is left before that one.
  @inline(__always)
  mutating func close(_ index: Int32, with gap: UInt64, _ stays: (_ element: UInt64, _ index: Int32) -> Bool) {
    let elements = base
    let count = UInt32(bitPattern: count)
    var index = index
    precondition(index >= 0, "a slab has no such element")
    while true {
      precondition(UInt32(bitPattern: index &+ 1) < count, "a slab has no such element")
      let next = elements[Int(index &+ 1)]
      if stays(next, index &+ 1) { break }
      elements[Int(index)] = next
      index &+= 1
    }
    elements[Int(index)] = gap
  }

  /// Whether a byte reaches a threshold (``Bytes``) in the words from `low` to `high` of the 32 from `first` on, which follow
  /// each other in a ring: of the first and the last of them only where a mask has bits.
  @inline(__always)
  func reach(
    _ threshold: UInt64, first: Int32, from low: Int64, to high: Int64, firstMask: UInt64, lastMask: UInt64
  ) -> Bool {
    precondition(0 <= first && first &+ 32 <= count, "a slab has no such elements")
    let row = base + Int(first)
    var word = low
    var mask = firstMask
    while word < high {
      if Bytes.reach(threshold, row[Int(word & 31)] & mask) { return true }
      mask = .max
      word &+= 1
    }
    return Bytes.reach(threshold, row[Int(word & 31)] & mask & lastMask)
  }

  /// Raises each byte of the 32 elements from `first` on to at least that of the elements of `other` from `index` on.
  @inline(__always)
  mutating func raise(_ first: Int32, to other: borrowing Slab, _ index: Int32) {
    precondition(0 <= first && first &+ 32 <= count && 0 <= index && index &+ 32 <= other.count, "no such elements")
    Self.raise(base + Int(first), to: other.base + Int(index))
  }

  /// The same within one slab.
  @inline(__always)
  mutating func raise(_ first: Int32, to index: Int32) {
    precondition(0 <= first && first &+ 32 <= count && 0 <= index && index &+ 32 <= count, "no such elements")
    Self.raise(base + Int(first), to: base + Int(index))
  }

  /// Lowers each byte of the 32 elements from `first` on to at most that of the elements of `other` from `index` on.
  @inline(__always)
  mutating func lower(_ first: Int32, to other: borrowing Slab, _ index: Int32) {
    precondition(0 <= first && first &+ 32 <= count && 0 <= index && index &+ 32 <= other.count, "no such elements")
    let (target, bounds) = (UnsafeMutableRawPointer(base + Int(first)), UnsafeRawPointer(other.base + Int(index)))
    for offset in 0..<16 {
      let one = target.loadUnaligned(fromByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
      let bound = bounds.loadUnaligned(fromByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
      target.storeBytes(
        of: one.replacing(with: bound, where: bound .< one), toByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
    }
  }

  @inline(__always)
  private static func raise(_ target: UnsafeMutableRawPointer, to bounds: UnsafeRawPointer) {
    for offset in 0..<16 {
      let one = target.loadUnaligned(fromByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
      let bound = bounds.loadUnaligned(fromByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
      target.storeBytes(
        of: one.replacing(with: bound, where: one .< bound), toByteOffset: 16 &* offset, as: SIMD16<UInt8>.self)
    }
  }
}

/// The memory is the slab's alone.
extension Slab: @unchecked Sendable where Element: Sendable {}
