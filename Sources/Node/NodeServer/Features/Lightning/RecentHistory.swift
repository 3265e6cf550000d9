import Accounts
import Lightning
import LightningClient
import Market

/// The wallet's latest payments, which `wallet` compares with the accounts. They are read only when somebody asks.
@LedgerActor
final class RecentHistory {
  private static let spanMilliseconds: TimeSpan = 7 * 86_400_000
  private static let paymentsPerDirection = 60
  private static let pauseMilliseconds: TimeSpan = 120_000

  /// Nil until the wallet has listed both directions, and if it has failed to since.
  private(set) var listings: [HistoryComparison.Listing]?
  private(set) var isReading = false
  private let client: WalletClient
  private let clock: NodeClock
  private var readAt = Timestamp.zero

  init(_ client: WalletClient, clock: NodeClock) {
    self.client = client
    self.clock = clock
  }

  /// Begins to read them, unless that was done a moment ago.
  func refresh(then finish: @escaping @LedgerActor () -> Void) {
    guard !isReading, abs(clock.now - readAt) >= Self.pauseMilliseconds else { return }
    isReading = true
    readAt = clock.now
    Task {
      async let incoming = read(.incoming)
      async let outgoing = read(.outgoing)
      let found = await [incoming, outgoing].compactMap { $0 }
      listings = found.count == 2 ? found : nil
      isReading = false
      finish()
    }
  }

  private func read(_ direction: WalletTransfer.Direction) async -> HistoryComparison.Listing? {
    let since = readAt - Self.spanMilliseconds
    var transfers: [WalletTransfer] = []
    var isWhole = false
    while !isWhole, transfers.count < Self.paymentsPerDirection {
      let answer = await client.ask(.history(direction, since: since, offset: transfers.count))
      guard case .transfers(let page) = answer else { return nil }
      isWhole = page.allSatisfy(transfers.contains)
      transfers += page
    }
    return HistoryComparison.Listing(
      direction, transfers.filter { $0.direction == direction }, isWhole: isWhole, since: since, readAt: readAt)
  }
}
