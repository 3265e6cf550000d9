import Glibc

/// How many files and sockets this process may have open.
package enum OpenFileLimit {
  /// Programs that this one starts inherit the limit, and some of them close every possible descriptor one by one.
  private static let wanted: rlim_t = 65_536

  /// Raises the limit as far as the system allows. The usual 1,024 are used up by the streams of a few hundred leases.
  package static func raise() {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    guard getrlimit(resource, &limit) == 0, limit.rlim_cur < wanted else { return }
    limit.rlim_cur = min(wanted, limit.rlim_max)
    setrlimit(resource, &limit)
  }
}
