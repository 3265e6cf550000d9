import Lightning
import LightningClient
import Market
import WalletConnect

/// Keeps track of whether one connected wallet is answering, of its balance, and of the rate.
@LedgerActor
final class LightningWatch {
  private static let pollMilliseconds: TimeSpan = 60_000
  private static let retryMilliseconds: TimeSpan = 10_000
  /// After this long without an answer, the node stops offering and using the wallet.
  private static let silenceMilliseconds: TimeSpan = 150_000
  private static let ratePollMilliseconds: TimeSpan = 300_000
  /// For how long a rate is used while its source is down.
  private static let rateLifeMilliseconds: TimeSpan = 3_600_000

  let client: WalletClient
  let history: RecentHistory
  /// The source in the settings; nil for the standard one.
  var statedRateSource: RateSource?
  /// Why the wallet did not answer last time.
  private(set) var failure: String?
  /// When it last answered, or the watch began.
  private(set) var answeredAt: Timestamp
  private(set) var rateSource: RateSource?
  private(set) var rateFailure: String?

  private let clock: NodeClock
  private let currency: String
  private var abilities: WalletAbilities?
  private var balanceSatoshis: Int64?
  private var rate: (value: BitcoinRate, time: Timestamp)?
  private var polledAt = Timestamp.zero
  private var ratePolledAt = Timestamp.zero
  private var poll: Task<Void, Never>?

  init(_ connection: WalletConnection, clock: NodeClock, currency: String) {
    client = WalletClient(connection) { clock.now }
    history = RecentHistory(client, clock: clock)
    self.clock = clock
    self.currency = currency
    answeredAt = clock.now
  }

  func wallet(_ policy: LightningPolicy) -> LightningWallet {
    var wallet = LightningWallet(policy: policy)
    wallet.abilities = clock.now < answeredAt + Self.silenceMilliseconds ? abilities : nil
    wallet.balanceSatoshis = balanceSatoshis
    wallet.rate = rate.flatMap { clock.now < $0.time + Self.rateLifeMilliseconds ? $0.value : nil }
    return wallet
  }

  /// The page asks every few seconds, which a public relay would take for abuse.
  var isFresh: Bool { poll == nil && abs(clock.now - polledAt) < Self.retryMilliseconds }

  var isPollDue: Bool {
    let isInOrder = failure == nil && rateFailure == nil
    return abs(clock.now - polledAt) >= (isInOrder ? Self.pollMilliseconds : Self.retryMilliseconds)
  }

  /// Asks the wallet, and the rate's source when that is due. Callers share a poll that is under way.
  func update() async {
    let task =
      poll
      ?? Task {
        polledAt = clock.now
        await askWallet()
        await readRate(
          from: statedRateSource ?? abilities.flatMap { RateSource.standard(currency: currency, on: $0.network) })
        poll = nil
      }
    poll = task
    await task.value
  }

  /// Leaves the relay while the node rests. A wallet that is not asked does not count as silent.
  func rest() async {
    if failure == nil { answeredAt = clock.now }
    await client.disconnect()
  }

  private func askWallet() async {
    let answer = await client.ask(.describe)
    guard case .described(let described) = answer else {
      failure = answer.failure
      return
    }
    // A connection may lack the permission for the balance.
    balanceSatoshis = if case .balance(let satoshis) = await client.ask(.balance) { satoshis } else { nil }
    abilities = described
    answeredAt = clock.now
    failure = nil
  }

  private func readRate(from source: RateSource?) async {
    let isNew = exchange(&rateSource, with: source) != source
    if isNew { rate = nil }
    guard let source, isNew || rateFailure != nil || abs(clock.now - ratePolledAt) >= Self.ratePollMilliseconds else {
      return
    }
    ratePolledAt = clock.now
    switch await source.read() {
    case .success(let value):
      rate = (value, clock.now)
      rateFailure = nil
    case .failure(let error): rateFailure = error.description
    }
  }
}
