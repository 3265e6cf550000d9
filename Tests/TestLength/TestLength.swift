import Foundation

/// How long the tests run. CI covers every feature once.
public enum TestLength {
  /// Whether `make test-all` runs them, which adds more seeds, larger networks and the slow tests of containers.
  public static let isFull = ProcessInfo.processInfo.environment["P2PNODE_TEST_ALL"] == "1"
}
