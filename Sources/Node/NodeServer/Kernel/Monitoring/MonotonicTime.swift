import Glibc

/// A clock that is never set, for measuring durations.
enum MonotonicTime {
  /// Nanoseconds since some moment before the process began.
  static var nanoseconds: Int64 { SystemClock.nanoseconds(of: CLOCK_MONOTONIC) }
}

enum SystemClock {
  static func nanoseconds(of clock: clockid_t) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
