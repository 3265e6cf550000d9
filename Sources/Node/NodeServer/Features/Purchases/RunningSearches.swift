import NodeAPI
import Synchronization

/// Keeps a long search going between requests, so that each of them is answered in time.
final class RunningSearches: Sendable {
  private struct Key: Hashable {
    let request: PurchaseRequest
    let token: String?
  }

  private final class Counter: Sendable {
    let providers = Atomic<Int>(0)
  }

  private struct Search {
    let task: Task<Result<PurchasePlans, any Error>, Never>
    let checked: Counter
    var askedAt: ContinuousClock.Instant = .now
  }

  private static let progressInterval: Duration = .seconds(2)
  /// Clients wait for 30 s.
  private static let longestWait: Duration = .seconds(25)
  /// A result that nobody has asked for since then is out of date.
  private static let lifetime: Duration = .seconds(5)

  private let planner: PurchasePlanner
  private let searches = Mutex<[Key: [Search]]>([:])

  init(planner: PurchasePlanner) { self.planner = planner }

  func plans(for request: PurchaseRequest, reportsProgress: Bool) async throws -> PurchasePlans {
    let key = Key(request: request, token: Caller.token)
    var search = takeSearch(for: key) ?? startSearch(for: request)
    let limit = reportsProgress ? Self.progressInterval : Self.longestWait
    if let result = await search.task.value(within: limit) { return try result.get() }
    search.askedAt = .now
    searches.withLock { $0[key, default: []].append(search) }
    var answer = PurchasePlans()
    answer.searchedProviders = search.checked.providers.load(ordering: .relaxed)
    answer.reason = "the node is still looking for a provider that answers; ask again"
    return answer
  }

  private func takeSearch(for key: Key) -> Search? {
    searches.withLock { searches in
      searches = searches.mapValues { $0.filter { .now - $0.askedAt < Self.lifetime } }.filter { !$0.value.isEmpty }
      return searches[key]?.popLast()
    }
  }

  private func startSearch(for request: PurchaseRequest) -> Search {
    let checked = Counter()
    let planning = Task { try await planner.plans(for: request) { checked.providers.store($0, ordering: .relaxed) } }
    return Search(task: Task { await planning.result }, checked: checked)
  }
}
