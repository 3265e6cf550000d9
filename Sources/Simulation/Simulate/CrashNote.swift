import Glibc

/// When a precondition fails, prints which seed the thread was running, and then lets the previous signal handler
/// continue.
enum CrashNote {
  nonisolated(unsafe) private static var key = pthread_key_t()
  nonisolated(unsafe) private static var before = (sigaction(), sigaction())

  /// Installs the signal handlers. Has to be called once, before any thread runs a seed.
  static func install() {
    pthread_key_create(&key, nil)
    var action = sigaction()
    action.__sigaction_handler.sa_handler = { signal in CrashNote.write(signal) }
    sigaction(SIGILL, &action, &before.0)
    sigaction(SIGTRAP, &action, &before.1)
  }

  /// Notes the seed that the calling thread is about to run.
  static func runs(_ seed: UInt64) {
    // Stored as seed + 1, because 0 would be a null pointer.
    pthread_setspecific(key, UnsafeRawPointer(bitPattern: UInt(truncatingIfNeeded: seed &+ 1)))
  }

  /// Uses only calls that are allowed in a signal handler, and does not allocate.
  private static func write(_ signal: Int32) {
    let value = UInt(bitPattern: pthread_getspecific(key)) &- 1
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 64) { text in
      var start = text.count
      func prepend(_ byte: UInt8) {
        start -= 1
        text[start] = byte
      }
      prepend(0x0A)
      var rest = value
      repeat {
        prepend(UInt8(0x30 + rest % 10))
        rest /= 10
      } while rest > 0
      for byte in "the process ends in seed ".utf8.reversed() { prepend(byte) }
      _ = Glibc.write(2, text.baseAddress! + start, text.count - start)
    }
    if signal == SIGILL { sigaction(SIGILL, &before.0, nil) } else { sigaction(SIGTRAP, &before.1, nil) }
  }
}
