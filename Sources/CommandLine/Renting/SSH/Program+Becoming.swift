import Foundation
import Programs

extension Program {
  /// Runs a program in the place of this one. Returns only when that fails, with the `errno`.
  static func become(_ name: String, _ arguments: [String]) -> Int32 {
    // The threads of Swift's runtime block signals, and its sockets ignore SIGPIPE. The program would inherit both.
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
    signal(SIGPIPE, SIG_DFL)
    let words = ([name] + arguments).map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }
    execvp(name, words)
    return errno
  }
}
