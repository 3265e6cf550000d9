import CommandSupport
import NodeAPI
import NodeConsole
import Synchronization

/// Information for the console while a line is being typed: notices to show, and completions for the Tab key.
final class ConsoleFeed: Sendable {
  /// The most notices that wait; older ones are dropped.
  static let maximumNotices = 100

  private struct State {
    var notices: [String] = []
    var completion = CommandCompletion()
  }

  private let state = Mutex(State())
  private let pipe = WakePipe()

  /// A descriptor that is readable while there may be notices.
  var descriptor: Int32 { pipe.descriptor }

  /// The completions for the Tab key.
  var completion: CommandCompletion {
    get { state.withLock { $0.completion } }
    set { state.withLock { $0.completion = newValue } }
  }

  /// Shows a line above the one that is being typed, or above the next one.
  func post(_ notice: String) {
    state.withLock {
      $0.notices.append(notice)
      if $0.notices.count > Self.maximumNotices { $0.notices.removeFirst() }
    }
    pipe.wake()
  }

  /// Takes the notices that have not been shown yet.
  func takeNotices() -> [String] {
    pipe.clear()
    return state.withLock { state in
      defer { state.notices = [] }
      return state.notices
    }
  }

  /// Offers an own order for completion as long as it is open.
  func note(_ order: OrderDocument) { state.withLock { $0.completion.note(order) } }

  /// Offers a lease for completion until it is over.
  func note(_ lease: LeaseDocument) { state.withLock { $0.completion.note(lease) } }
}
