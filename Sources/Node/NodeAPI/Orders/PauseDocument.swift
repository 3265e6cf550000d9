/// Whether the node trades.
public struct PauseDocument: Codable, Hashable, Sendable {
  /// `true` while none of its orders trade. They stay in the book, and can be amended and cancelled.
  public var paused: Bool

  public init(paused: Bool) { self.paused = paused }
}

extension API {
  /// Pauses trading, also across restarts.
  public static let pause: APIRoute<NoBody, PauseDocument> = APIRoute(.post, "pause", repetition: .restartable)
  /// Resumes trading.
  public static let resume: APIRoute<NoBody, PauseDocument> = APIRoute(.delete, "pause", repetition: .restartable)
}
