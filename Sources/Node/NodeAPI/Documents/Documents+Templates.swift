import Foundation
import WorkerProtocol

/// The templates that a lease can run.
public struct TemplatesDocument: Codable, Hashable, Sendable {
  /// A container image and a start command for a common purpose.
  public struct Template: Codable, Hashable, Sendable {
    /// The template's name.
    public var name: String
    /// Its name for people.
    public var title: String?
    /// What it is for, in a few words.
    public var summary: String?
    /// The container image.
    public var image: String
    /// Its start command; nil without one.
    public var command: String?
    /// The variables to start it with; nil without any.
    public var environment: [String: String]?
    /// The variables that the renter has to add.
    public var requiredVariables: [String]?
    /// The port on which the start command's server listens, on the container's loopback address.
    public var port: Int?
    /// The oldest NVIDIA driver that the image runs on.
    public var minimumDriver: String
    /// The ids of this market's classes that the image runs on.
    public var gpuClasses: [String]

    /// A template in a market with the given classes.
    public init(name: String, image: CUDAImage, setup: LeaseSetupDocument, classes: [NetworkDocument.GPUClassDocument])
    {
      self.name = name
      self.image = image.name
      command = setup.command
      environment = setup.environment
      requiredVariables = setup.tool?.needs
      port = setup.tool?.ports.first
      minimumDriver = "\(image.needs.driver)"
      gpuClasses = classes.filter(image.supports).map(\.id)
    }
  }

  /// All templates.
  public var templates: [Template]

  public init(templates: [Template]) { self.templates = templates }
}

/// The body of `POST /v1/templates/read`.
public struct TemplateFileRequest: Codable, Hashable, Sendable {
  /// The file's bytes, in Base64.
  public var file: Data
}

extension API {
  /// What a lease runs with a template of the renter's own.
  public static let readTemplate = APIRoute<TemplateFileRequest, LeaseSetupDocument>(
    .post, "templates/read", need: .nothing)
  /// The templates that a lease can run.
  public static let templates = APIRoute<NoBody, TemplatesDocument>(.get, "templates", access: .token)
}
