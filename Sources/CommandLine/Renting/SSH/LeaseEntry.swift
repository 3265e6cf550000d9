import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto

/// Whether a shell can be opened in a lease now.
enum LeaseEntry: Equatable {
  /// The time between two lines about a download, in milliseconds.
  private static let progressMs: TimeSpan = 10_000

  /// It can.
  case open
  /// It will be possible soon; says what for a person waits.
  case soon(String)
  /// It will be possible once the lease begins, which is not soon; says when that is.
  case later(start: String)
  /// It cannot, and waiting does not help now; says why.
  case closed(String)

  init(_ lease: LeaseDocument, time: TimeText) {
    let name = "lease \(lease.name)"
    let reason = lease.reason.map { ": \($0)" } ?? ""
    let start = time.short(lease.startMs)
    switch lease.state {
    case _ where lease.role == .provider: self = .closed("you are the provider of \(name); only its renter can log in")
    case .ended where lease.fetchEndMs != nil: self = .open
    case .ended: self = .closed("\(name) has ended\(reason)")
    case .failed where lease.isCancelled: self = .closed("\(name) was cancelled\(reason)")
    case .failed: self = .closed("\(name) has failed\(reason)")
    case .preparing where lease.path?.kind == .blocked, .paused where lease.path?.kind == .blocked:
      self = .closed("\(name) cannot be used at the moment. \(lease.path?.problem ?? "")")
    case .withheld where lease.readyMs != nil: self = .open
    case .withheld: self = .closed("the hours of \(name) are resold or pledged at the moment")
    case .paused: self = .closed("\(name) is paused; run `p2pnode \(name)` to see how to resume it")
    case _ where lease.download?.isOverdue == true:
      self = .closed(
        "the image download for \(name) has stalled or is taking too long; change the image, "
          + "or report and end the lease"
      )
    case _ where lease.download != nil: self = .soon("Waiting for \(name), \(lease.download?.text ?? "")")
    case .ready: self = .open
    case _ where lease.byHand:
      self = .closed("the provider of \(name) sets up access manually; ask it how to log in")
    case .preparing: self = .soon("Waiting until \(name) is prepared\(reason)")
    case _ where lease.startMs - time.now > LeaseDocument.earlyMs:
      self = .later(start: start)
    default: self = .soon("Waiting for \(name), which begins \(start), or earlier if its GPUs are free")
    }
  }

  /// Waits until a lease can be used. Says once for what, and regularly how far a download is.
  ///
  /// - Parameters:
  ///   - name: the lease's id, its first digits, or its host.
  ///   - waitsForStart: whether to wait even if the lease does not begin soon.
  ///   - givesUp: ends the wait, although the lease cannot be used.
  ///   - tell: reports progress, by default on standard error.
  /// - Returns: the lease.
  static func wait(
    for name: some CustomStringConvertible, _ client: any NodeAPIClient, waitsForStart: Bool = false,
    tell: (String) -> Void = { Terminal.write(TerminalText.clean($0), to: .error) },
    givesUp: (LeaseDocument) -> Bool = { _ in false }
  ) async throws -> LeaseDocument {
    let network = try await client.call(API.network)
    var id = LeaseDocument.digits(of: name.description)
    var isTold = false
    var isStartTold = false
    var toldInterval: Int64?
    return try await client.wait(on: [.leases]) { () -> LeaseDocument? in
      let lease = try await client.leaseWithMachine(of: id)
      id = lease.id.hex
      if givesUp(lease) { return lease }
      let text = DocumentText(network: network, now: SystemClock.now)
      switch LeaseEntry(lease, time: text.time) {
      case .open: return lease
      case .closed(let why): throw CommandFailure(why)
      case .later(let start):
        guard waitsForStart else {
          throw CommandFailure(
            "lease \(lease.name) begins \(start); you can log in then, or up to 15 minutes earlier if its GPUs "
              + "are free")
        }
        if !isStartTold { tell("Lease \(lease.name) begins \(start). Waiting until then; Ctrl-C keeps the lease.") }
        isStartTold = true
      case .soon(let what):
        let interval = lease.download.map { $0.elapsedMs / Self.progressMs }
        if !isTold || (interval != nil && interval != toldInterval) { tell(what) }
        toldInterval = interval
        isTold = true
      }
      return nil
    }
  }
}
