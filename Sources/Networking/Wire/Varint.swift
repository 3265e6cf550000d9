// Varints: numbers of seven bits a byte, the lowest first (LEB128), as Protocol Buffers encode them.

extension [UInt8] {
  /// Appends a number in its shortest form.
  public mutating func append(varint value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(rest))
  }
}

extension RandomAccessCollection<UInt8> where Index == Int {
  /// Reads the number at `position` and moves that past the bytes that were read; nil when there is no number of up to
  /// 64 bits in its shortest form.
  @inlinable @inline(__always)
  public func varint(at position: inout Int) -> UInt64? {
    var value: UInt64 = 0
    var shift: UInt64 = 0
    while position < endIndex, shift < 64 {
      let byte = self[position]
      position += 1
      if shift == 63, byte > 1 { return nil }
      value |= UInt64(byte & 0x7F) << shift
      if byte & 0x80 == 0 { return byte == 0 && shift > 0 ? nil : value }
      shift += 7
    }
    return nil
  }
}
