import Glibc

/// How many files and processes a container may have.
enum ProcessLimits {
  /// The engine's options. By itself it asks for more than some machines let the worker give.
  static var options: [String] {
    [("nofile", RLIMIT_NOFILE, 1_048_576), ("nproc", __RLIMIT_NPROC, 32_768)].flatMap { name, kind, most in
      var limit = rlimit()
      getrlimit(__rlimit_resource_t(kind.rawValue), &limit)
      let count = min(limit.rlim_max, rlim_t(most))
      return ["--ulimit", "\(name)=\(count):\(count)"]
    }
  }
}
