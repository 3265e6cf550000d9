import Market

/// The request by which a replica shows that it can serve.
package struct ReadinessProbe: Codable, Hashable, Sendable {
  /// A header of the probe. A dictionary's keys would be rewritten when it is stored.
  package struct Header: Codable, Hashable, Sendable {
    package let name: String
    package let value: String

    package init(name: String, value: String) {
      self.name = name
      self.value = value
    }
  }

  package var path = "/"
  /// The JSON to post; nil for a GET request.
  package var body: String?
  package var headers: [Header] = []
  /// How long the server may take to pass for the first time, from the start of its task.
  package var initialDelayMs: TimeSpan = 1_200_000
  /// `true` starts that time again whenever the machine's disk has filled further.
  @OmittedIfFalse package var waitsForDownloads: Bool = false
  /// With a probe each second, this takes a frozen replica out of rotation within five.
  package var timeoutMs: TimeSpan = 3000

  package init() {}

  /// The time for a server that has not passed yet. Its first answer may be slow, and SkyPilot's tasks count on 15 s.
  package var firstTimeoutMs: TimeSpan { max(timeoutMs, 15_000) }
}
