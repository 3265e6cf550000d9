import Dispatch

/// Runs an actor on a dispatch queue.
///
/// Unlike tasks, blocks on a queue keep their order and may wait for the disk. The compiler checks that a block belongs
/// to the actor, and the runtime asserts it.
final class QueueExecutor: SerialExecutor {
  let queue: DispatchQueue

  init(label: String) { queue = DispatchQueue(label: label) }

  func enqueue(_ job: UnownedJob) { queue.async { job.runSynchronously(on: self.asUnownedSerialExecutor()) } }

  func checkIsolated() { dispatchPrecondition(condition: .onQueue(queue)) }
}
