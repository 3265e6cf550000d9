import NodeAPI

extension [String] {
  /// Only a whole folder of logins has more.
  private static let mostNamedSecrets: Int = 100

  /// The paths of secrets, as a plan names them. The usual excerpt could hide the one that matters.
  package var namedSecrets: String { excerpt(upTo: Self.mostNamedSecrets) }
}
