import Gossip
import HTTPTypes
import Hummingbird
import Market
import Synchronization

/// How fast API tokens may ask over TCP, and how fast anybody may fail to log in.
///
/// Behind a proxy all addresses are alike, so failures are counted together, and only after a secret has proved wrong.
final class RequestRates: Sendable {
  private static let requestsPerSecond: Int64 = 1000
  private static let failuresPerSecond: Int64 = 50
  /// A bucket holds this many seconds' worth.
  private static let burstSeconds: Int64 = 20

  private let now: @Sendable () -> Timestamp
  /// By name. Only valid tokens get one, so their number is the owner's choice.
  private let requests = Mutex<[String: TokenBucket]>([:])
  private let failures: Mutex<TokenBucket>

  /// - Parameter now: a clock that never goes back.
  init(now: @escaping @Sendable () -> Timestamp = RequestRates.uptime) {
    self.now = now
    failures = Mutex(Self.bucket(perSecond: Self.failuresPerSecond, now: now()))
  }

  private static let start: ContinuousClock.Instant = .now

  static func uptime() -> Timestamp { Timestamp(milliseconds: Int64(start.duration(to: .now) / .milliseconds(1))) }

  private static func bucket(perSecond count: Int64, now: Timestamp) -> TokenBucket {
    TokenBucket(TokenRate(perThousandSeconds: count * 1000, burst: count * burstSeconds), now: now)
  }

  func admitRequest(of token: String) throws(Problem) {
    let time = now()
    let isAllowed = requests.withLock { buckets in
      buckets[token, default: Self.bucket(perSecond: Self.requestsPerSecond, now: time)].spend(1, now: time)
    }
    guard !isAllowed else { return }
    var problem = Problem.overLimit(
      "the token \(token) makes more than \(Self.requestsPerSecond) requests a second; try again in a second")
    problem.headers[.retryAfter] = "1"
    throw problem
  }

  /// The answer to a request that has failed to log in.
  func answer(toFailedLogin problem: Problem) -> Problem {
    let time = now()
    guard !failures.withLock({ $0.spend(1, now: time) }) else { return problem }
    return Problem(
      status: .tooManyRequests, kind: "limit", title: "Too many failed logins",
      detail: "the token is missing or wrong, as in more than \(Self.failuresPerSecond) requests a second. "
        + "Valid tokens still work")
  }
}

/// Counts the requests that the middleware behind it refuses for their secrets.
struct FailedLoginMiddleware: RouterMiddleware {
  typealias Context = APIRequestContext

  let rates: RequestRates

  func handle(_ request: Request, context: Context, next: (Request, Context) async throws -> Response) async throws
    -> Response
  {
    do {
      return try await next(request, context)
    } catch let problem as Problem where problem.status == .unauthorized {
      throw rates.answer(toFailedLogin: problem)
    }
  }
}
