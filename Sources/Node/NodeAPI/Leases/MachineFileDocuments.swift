import Market

/// The body of `POST /v1/rentals/{id}/downloads`.
public struct DownloadRequest: Codable, Hashable, Sendable {
  /// A file's address, or its page at Hugging Face, Civitai or GitHub.
  public var link: String
  /// A file or a folder below `/workspace`, or the last name of one of the tool's folders. By default it is the tool's
  /// folder that the link names, its first one, or `models`.
  public var target: String?
  /// For Hugging Face or Civitai. It is used for this download, and is stored nowhere.
  public var token: String?
  /// `true` asks only how far the download has got.
  @OmittedIfFalse public var follows: Bool = false

  public init(link: String) { self.link = link }
}

/// How far a machine has got with a download.
public struct DownloadStatusDocument: Codable, Hashable, Sendable {
  /// Sentences for people.
  public var text: String
  /// Where the file is, relative to `/workspace`; nil until it is whole.
  public var path: String?

  public init(text: String, path: String? = nil) {
    self.text = text
    self.path = path
  }
}

/// A file or a folder on a rented machine.
public struct MachineFileDocument: Codable, Hashable, Sendable {
  /// Its name in its folder.
  public var name: String
  /// Nil for a folder.
  public var bytes: Int64?
  /// When it was last changed.
  public var modifiedMs: Timestamp

  public init(name: String, bytes: Int64?, modifiedMs: Timestamp) {
    self.name = name
    self.bytes = bytes
    self.modifiedMs = modifiedMs
  }
}

/// How much of an upload a machine has.
public struct UploadStatusDocument: Codable, Hashable, Sendable {
  /// The offset of the next piece. Once that is the file's size, the file has its name.
  public var receivedBytes: Int64

  public init(receivedBytes: Int64) { self.receivedBytes = receivedBytes }
}

extension API {
  /// Has a rented machine fetch a file, and waits for a few seconds of that.
  public static let download = APIRoute<DownloadRequest, DownloadStatusDocument>(
    .post, "rentals/:id/downloads", access: .token, repetition: .restartable)
  /// Stops a rental's start command, and runs it again in the same container.
  public static let restartRental = APIRoute<NoBody, RentalDocument>(
    .post, "rentals/:id/restart", access: .token, repetition: .atMostOnce)
  /// The latest entries of a folder on a rented machine.
  public static let machineFiles = APIRoute<NoBody, [MachineFileDocument]>(.get, "rentals/:id/files", need: .peers)
  /// The content of a file on a rented machine.
  public static let machineFile = APIRoute<NoBody, RawContent>(.get, "rentals/:id/file", need: .peers)
  /// Takes a piece of a file for a rented machine.
  public static let uploadToMachine = APIRoute<RawContent, UploadStatusDocument>(.put, "rentals/:id/file")
}
