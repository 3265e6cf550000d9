/// A figure that a renter can require of a machine.
public struct RequirementDocument: Codable, Hashable, Sendable {
  /// Its key in `at_least`.
  public var name: String
  /// Its name in a sentence.
  public var noun: String
  /// A sentence that explains it.
  public var help: String
  /// A typical value.
  public var example: String

  /// A figure's row.
  public init(_ figure: MachineDemand.Figure) {
    let requirement = figure.requirement
    name = requirement.word
    noun = requirement.noun
    help = requirement.help
    example = requirement.example
  }
}

extension API {
  /// What a renter can require of a machine.
  public static let requirements = APIRoute<NoBody, [RequirementDocument]>(.get, "requirements", access: .token)
}
