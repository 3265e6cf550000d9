import Dispatch
import Market
import Synchronization

/// The results of `make` for the numbers below `count`, computed on all cores.
///
/// Each call has a generator of its own, so that the results do not depend on the order of the calls.
func concurrently<Value: Sendable>(
  _ count: Int, using generator: inout SplitMix64, _ make: @Sendable (Int, inout SplitMix64) -> Value
) -> [Value] {
  let seeds = (0..<count).map { _ in generator.next() }
  let values = Mutex([Value?](repeating: nil, count: count))
  DispatchQueue.concurrentPerform(iterations: count) { number in
    var generator = SplitMix64(seed: seeds[number])
    let value = make(number, &generator)
    values.withLock { $0[number] = value }
  }
  return values.withLock { $0.compactMap(\.self) }
}
