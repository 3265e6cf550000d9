/// The account with which a private image is downloaded. It travels in the lease's variables, as it does in SkyPilot.
public struct RegistryLogin: Hashable, Sendable {
  /// The names of the variables: this project's, and SkyPilot's.
  private static let names = [
    (username: "REGISTRY_USERNAME", password: "REGISTRY_PASSWORD"),
    (username: "SKYPILOT_DOCKER_USERNAME", password: "SKYPILOT_DOCKER_PASSWORD"),
  ]

  /// The account's name.
  public let username: String
  /// Its password or token.
  public let password: String

  /// Nil unless the variables have both a name and a password.
  public init?(environment: [String: String]?) {
    let stated = Self.names.first { environment?[$0.username] != nil && environment?[$0.password]?.isEmpty == false }
    guard let stated, let username = environment?[stated.username], let password = environment?[stated.password] else {
      return nil
    }
    self.username = username
    self.password = password
  }

  /// The variables that carry this login.
  public var environment: [String: String] { [Self.names[0].username: username, Self.names[0].password: password] }
}
