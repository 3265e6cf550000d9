import Synchronization

/// A function that is set after its callers exist, and is called on their threads.
final class Callback<Value>: Sendable {
  /// A bare function would gain a wrapper each time it passed through the mutex's `inout` parameter.
  private struct Target {
    let function: @Sendable (Value) -> Void
  }

  private let target: Mutex<Target>

  init(_ initial: @escaping @Sendable (Value) -> Void = { _ in }) { target = Mutex(Target(function: initial)) }

  func set(_ new: @escaping @Sendable (Value) -> Void) { target.withLock { $0 = Target(function: new) } }

  func callAsFunction(_ value: Value) { target.withLock { $0 }.function(value) }
}
