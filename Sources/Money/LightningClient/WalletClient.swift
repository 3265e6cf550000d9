import Lightning
import Market
import NodeCrypto
import WalletConnect
import WalletKeys

/// Asks a Lightning wallet through its relays. It connects when it is first asked, and after each failure tries the next
/// relay. It repeats no request: its caller knows which ones may be repeated.
package actor WalletClient {
  package typealias LateAnswer = @Sendable (WalletAnswer) -> Void

  private struct Question {
    let request: WalletRequest
    let continuation: CheckedContinuation<WalletAnswer, Never>
    let timeout: Task<Void, any Error>
    let lateAnswer: LateAnswer?
    /// Nil until the request has been sent.
    var eventID: String?
  }

  private static let timeout = Duration.seconds(15)
  private static let reconnectPause = Duration.seconds(1)

  private let connection: WalletConnection
  private let clock: @Sendable () -> Timestamp
  private var session: WalletSession
  private var link: Task<Void, Never>?
  private var socket: RelaySocket?
  private var isReady = false
  private var isClosed = false
  private var linkCount = 0
  private var questions: [Int: Question] = [:]
  private var questionCount = 0
  /// By the ids of the requests whose time is up.
  private var lateAnswers: [String: LateAnswer] = [:]

  package init(_ connection: WalletConnection, clock: @escaping @Sendable () -> Timestamp) {
    self.connection = connection
    self.clock = clock
    session = WalletSession(connection)
  }

  /// The relay that is in use, or is tried next.
  package var relay: RelayAddress { connection.relays[linkCount % connection.relays.count] }

  /// - Parameter lateAnswer: called if the wallet answers after the time for that is up.
  package func ask(_ request: WalletRequest, lateAnswer: LateAnswer? = nil) async -> WalletAnswer {
    guard !isClosed else { return .unanswered("the connection has been replaced") }
    questionCount += 1
    let number = questionCount
    return await withCheckedContinuation { continuation in
      let timeout = Task {
        try await Task.sleep(for: Self.timeout)
        giveUp(on: number)
      }
      questions[number] = Question(
        request: request, continuation: continuation, timeout: timeout, lateAnswer: lateAnswer)
      if link == nil { link = Task { await runLink() } }
      Task { await sendQuestions() }
    }
  }

  package func close() {
    isClosed = true
    link?.cancel()
  }

  /// Closes the connection to the relay until the next question, unless an answer is awaited.
  package func disconnect() {
    if questions.isEmpty, lateAnswers.isEmpty { link?.cancel() }
  }

  private func giveUp(on number: Int) {
    guard let question = questions[number] else { return }
    // A payment can take long. Any other silence may be a dead connection, or a relay that the wallet has left.
    if case .pay = question.request {} else { link?.cancel() }
    if let id = question.eventID { lateAnswers[id] = question.lateAnswer }
    let relayHost = relay.host
    let reason = question.eventID == nil ? "\(relayHost) is not responding" : "no answer through \(relayHost)"
    resolve(number, .unanswered(reason))
  }

  private func resolve(_ number: Int, _ answer: WalletAnswer) {
    guard let question = questions.removeValue(forKey: number) else { return }
    question.timeout.cancel()
    if let id = question.eventID, lateAnswers[id] == nil { session.forget(id) }
    question.continuation.resume(returning: answer)
  }

  // MARK: The relay

  private func runLink() async {
    var reason = "the connection was closed"
    do {
      if linkCount > 0 { try await Task.sleep(for: Self.reconnectPause) }
      try await RelaySocket.run(relay, opened: { try await self.subscribe(on: $0) }) { try await self.receive($0) }
    } catch let failure as ConnectionFailure {
      reason = failure.description
    } catch {
      if socket == nil { reason = "no connection could be made" }
    }
    let failure = WalletAnswer.unanswered("the relay \(relay.host) cannot be used: \(reason)")
    session = WalletSession(connection)
    lateAnswers = [:]
    socket = nil
    link = nil
    isReady = false
    linkCount += 1
    for number in questions.keys { resolve(number, failure) }
  }

  private func subscribe(on opened: RelaySocket) async throws {
    socket = opened
    for subscription in session.subscriptions { try await opened.send(subscription) }
  }

  private func receive(_ message: [UInt8]) async throws {
    switch session.receive(message) {
    case .ready:
      isReady = true
      await sendQuestions()
    case .answer(let id, let answer):
      if let number = questions.first(where: { $0.value.eventID == id })?.key { resolve(number, answer) }
      lateAnswers.removeValue(forKey: id)?(answer)
    case .closed(let reason): throw ConnectionFailure(description: "it has ended the subscription (\(reason))")
    case .nothing: break
    }
  }

  private func sendQuestions() async {
    for number in questions.keys.sorted() {
      guard isReady, let socket, let question = questions[number], question.eventID == nil else { continue }
      let nonce = Sodium.randomBytes(count: NIP44Cipher.nonceByteCount)
      let (id, text) = session.begin(question.request, nonce: nonce, now: clock())
      questions[number]?.eventID = id
      // A failed write ends the link, which answers the question.
      try? await socket.send(text)
    }
  }
}
