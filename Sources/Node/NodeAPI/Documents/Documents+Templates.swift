import WorkerProtocol

/// The answer of `GET /v1/templates`.
public struct TemplatesDocument: Codable, Hashable, Sendable {
  /// What a ``LeaseTemplate`` runs and needs.
  public struct Template: Codable, Hashable, Sendable {
    /// The template's name.
    public var name: LeaseTemplate
    /// Its container image.
    public var image: String
    /// Its start command; nil without one.
    public var command: String?
    /// The port on which that command listens; nil without a server.
    public var port: Int?
    /// The oldest NVIDIA driver that it runs on.
    public var minimumDriver: String
    /// The ids of the market's classes that it runs on.
    public var gpuClasses: [String]
  }

  /// All templates.
  public var templates: [Template]

  /// The templates for a market with the given classes.
  public init(classes: [NetworkDocument.GPUClassDocument], software: SoftwareTable) {
    templates = LeaseTemplate.allCases.map { template in
      let image = template.image(in: software)
      return Template(
        name: template, image: image.name, command: template.command(), port: template.port,
        minimumDriver: "\(image.needs.driver)", gpuClasses: classes.filter(image.supports).map(\.id))
    }
  }
}

extension API {
  /// The templates that a lease can run.
  public static let templates = APIRoute<NoBody, TemplatesDocument>(.get, "templates", access: .token)
}
