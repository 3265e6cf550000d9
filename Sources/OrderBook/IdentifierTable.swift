import NodeCrypto

/// Gives identifiers small numbers, their slots, and finds them again: an open-addressing table with linear probing
/// (Knuth, TAOCP volume 3, section 6.4, algorithms L and R) whose entries are sorted (Amble and Knuth: "Ordered hash
/// tables", 1974).
///
/// An entry is a 32-bit fingerprint and an index, 8 bytes. The identifiers themselves are only compared where fingerprints are
/// equal. The fingerprint is keyed: without the key nobody can choose identifiers that collide.
///
/// An entry's *home* is the position that its fingerprint has when all fingerprints are spread evenly over the capacity. Entries
/// therefore ascend through the whole table: a search ends at the first greater one, an insertion moves the following ones up
/// as far as the next gap, and a removal moves them back down as far as the first that is at its home. Behind the capacity is
/// room for entries that were moved up past it.
struct IdentifierTable<Tag>: ~Copyable {
  /// By index. The first word of a vacant index names the next vacant one.
  private var identifiers = Slab<Identifier<Tag>>()
  private var vacant: Int32 = -1
  /// `fingerprint << 32 | index`, ascending, with ``gap`` between them. The last is a gap, where every search ends.
  private var entries = Slab<UInt64>()
  /// The number of homes.
  private var capacity: Int32 = 0
  private(set) var count: Int32 = 0
  private let key: (UInt64, UInt64, UInt64, UInt64)

  /// Greater than every entry.
  private static var gap: UInt64 { .max }
  /// The room behind the capacity.
  private static var overhang: Int32 { 64 }

  /// An empty table whose fingerprints depend on `key`.
  init(key: (UInt64, UInt64, UInt64, UInt64)) {
    self.key = key
    grow(to: 64)
  }

  /// A table with the same content in memory of its own.
  init(copying other: borrowing IdentifierTable) {
    identifiers = Slab(copying: other.identifiers)
    vacant = other.vacant
    entries = Slab(copying: other.entries)
    capacity = other.capacity
    count = other.count
    key = other.key
  }

  /// The identifier at `index`.
  subscript(index: TableIndex<Tag>) -> Identifier<Tag> {
    @inline(__always)
    get { identifiers[index.rawValue] }
  }

  /// The index of `identifier`, or nil. O(1) expected.
  @inline(__always)
  func index(of identifier: Identifier<Tag>) -> TableIndex<Tag>? {
    let index = find(identifier, fingerprint(of: identifier)).index
    return index < 0 ? nil : TableIndex(index)
  }

  /// Adds `identifier` if it is new. O(1) expected; O(n) when the table has to grow.
  ///
  /// - Returns: its index, and whether it is new.
  @inline(__always)
  mutating func insert(_ identifier: Identifier<Tag>) -> (index: TableIndex<Tag>, isNew: Bool) {
    if count >= capacity - capacity / 5 { grow(to: capacity + capacity / 4) }
    let fingerprint = fingerprint(of: identifier)
    let (position, found) = find(identifier, fingerprint)
    if found >= 0 { return (TableIndex(found), false) }
    let index: Int32
    if vacant >= 0 {
      index = vacant
      vacant = Int32(truncatingIfNeeded: identifiers[index].word0)
      identifiers[index] = identifier
    } else {
      index = identifiers.append(identifier)
    }
    let filled = entries.push(Self.entry(fingerprint, index), at: position, upTo: Self.gap)
    if filled + 1 == entries.count { _ = entries.append(Self.gap) }
    count += 1
    return (TableIndex(index), true)
  }

  /// Removes the identifier at `index`. The index is not reused, and can be read, until ``vacate(_:)``. O(1) expected.
  @inline(__always)
  mutating func remove(_ index: TableIndex<Tag>) {
    let fingerprint = fingerprint(of: identifiers[index.rawValue])
    let entry = Self.entry(fingerprint, index.rawValue)
    var position = firstIndex(of: fingerprint)
    while entries[position] != entry { position += 1 }
    let capacity = capacity
    entries.close(position, with: Self.gap) { entry, position in
      entry == Self.gap || Self.home(Self.fingerprint(in: entry), capacity: capacity) == position
    }
    count -= 1
  }

  /// Lets `index`, whose identifier was removed, be reused.
  @inline(__always)
  mutating func vacate(_ index: TableIndex<Tag>) {
    identifiers[index.rawValue] = Identifier(word0: UInt64(truncatingIfNeeded: vacant), word1: 0, word2: 0, word3: 0)
    vacant = index.rawValue
  }

  // MARK: Entries

  /// The position of the entry of `identifier`, and its index; or the position where the entry would be inserted, and -1.
  @inline(__always)
  private func find(_ identifier: Identifier<Tag>, _ fingerprint: UInt32) -> (position: Int32, index: Int32) {
    var position = firstIndex(of: fingerprint)
    while true {
      let entry = entries[position]
      guard Self.fingerprint(in: entry) == fingerprint, entry != Self.gap else { return (position, -1) }
      let index = Int32(truncatingIfNeeded: entry)
      if identifiers[index] == identifier { return (position, index) }
      position += 1
    }
  }

  /// The first position, from the home of a fingerprint on, whose entry has no smaller fingerprint.
  @inline(__always)
  private func firstIndex(of fingerprint: UInt32) -> Int32 {
    entries.firstIndex(from: Self.home(fingerprint, capacity: capacity), atLeast: UInt64(fingerprint) << 32)
  }

  @inline(__always)
  private static func fingerprint(in entry: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: entry >> 32) }

  @inline(__always)
  private static func entry(_ fingerprint: UInt32, _ index: Int32) -> UInt64 {
    UInt64(fingerprint) << 32 | UInt64(UInt32(bitPattern: index))
  }

  @inline(__always)
  private func fingerprint(of identifier: Identifier<Tag>) -> UInt32 {
    let one = (identifier.word0 ^ key.0).multipliedFullWidth(by: identifier.word1 ^ key.1)
    let two = (identifier.word2 ^ key.2).multipliedFullWidth(by: identifier.word3 ^ key.3)
    let mixed = (one.high ^ one.low &+ two.high ^ two.low) &* 0x9E37_79B9_7F4A_7C15
    return UInt32(truncatingIfNeeded: mixed >> 32)
  }

  @inline(__always)
  private static func home(_ fingerprint: UInt32, capacity: Int32) -> Int32 {
    Int32(truncatingIfNeeded: (UInt64(fingerprint) &* UInt64(UInt32(bitPattern: capacity))) >> 32)
  }

  /// Moves all entries to a table with `capacity` homes: in their order, each to its home or the next free position.
  @inline(never)
  private mutating func grow(to capacity: Int32) {
    var larger = Slab<UInt64>()
    _ = larger.appendRun(capacity + Self.overhang, repeating: Self.gap)
    var next: Int32 = 0
    for position in 0..<entries.count where entries[position] != Self.gap {
      next = max(next, Self.home(Self.fingerprint(in: entries[position]), capacity: capacity))
      if next + 1 == larger.count { _ = larger.append(Self.gap) }
      larger[next] = entries[position]
      next += 1
    }
    entries = larger
    self.capacity = capacity
  }
}
