import Foundation

/// `make test` covers every feature once. `make test-all` sets `P2PNODE_TEST_ALL=1`, which adds more seeds and larger
/// networks.
enum TestLength {
  static let isFull = ProcessInfo.processInfo.environment["P2PNODE_TEST_ALL"] == "1"
}
