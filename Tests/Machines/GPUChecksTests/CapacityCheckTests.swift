import Testing

@testable import GPUChecks

@Suite("The capacity check")
struct CapacityCheckTests {
  private let check = CapacityCheck(seed: 0, gpu: 0)

  @Test("the product is that of the textbook, of the numbers that the protocol names")
  func product() {
    #expect(check.left.prefix(2) == [0x7B1D_CDAF, 0xA1B9_65F4])
    let (product, size) = (check.product(), CapacityCheck.size)
    let (row, column) = (3, 500)
    let sum = (0..<size).reduce(UInt32(0)) { $0 &+ check.left[row * size + $1] &* check.right[$1 * size + column] }
    #expect(product.dropFirst((row * size + column) * 4).prefix(4).reversed().reduce(0) { $0 << 8 | UInt32($1) } == sum)
    #expect(check.accepts(product[...], secret: 1))
  }

  @Test("one wrong bit, another GPU's product and a short one are refused")
  func wrong() {
    var product = check.product()
    #expect(!CapacityCheck(seed: 0, gpu: 1).accepts(product[...], secret: 1))
    #expect(!check.accepts(product.dropLast(), secret: 1))
    // The highest bit is the hardest to find.
    product[4003] ^= 0x80
    for secret in UInt64(0)..<20 { #expect(!check.accepts(product[...], secret: secret)) }
  }
}
