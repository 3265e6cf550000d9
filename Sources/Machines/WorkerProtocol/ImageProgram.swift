import Market

/// What an image would run under `docker run`. A worker leaves this in the container, for the renter to read.
public struct ImageProgram: Codable, Hashable, Sendable {
  /// The name of its JSON among the container's files.
  public static let descriptionFile: String = "image.json"
  /// The name of the script that runs it.
  public static let scriptFile: String = "image-command"

  /// A start command that runs the program of whichever image the lease has.
  public static let startCommand: String = """
    [ -f \(StartCommand.folder)/\(scriptFile) ] || {
      echo "The image has no command, or this provider does not pass it on. Name one instead."
      exit 127
    }
    . \(StartCommand.folder)/\(scriptFile)
    """

  /// Programs that only wait for input.
  private static let shells: Set<Substring> = ["ash", "bash", "nvidia_entrypoint.sh", "python", "python3", "sh", "zsh"]

  /// Its `ENTRYPOINT`, followed by its `CMD`.
  public let words: [String]
  private let exposedPorts: [Int]

  public init(words: [String], exposedPorts: [Int]) {
    self.words = words
    self.exposedPorts = exposedPorts
  }

  /// The words as a line for the shell.
  public var commandLine: String { words.map(\.shellWord).joined(separator: " ") }

  /// The exposed ports that are worth forwarding.
  public var ports: [Int] {
    let usable = Set(exposedPorts.filter { (1...65_535).contains($0) && $0 != 22 })
    return Array(usable.sorted().prefix(LeaseTool.maximumPorts))
  }

  /// Whether it does something by itself.
  public var isTool: Bool {
    guard let last = words.last else { return false }
    return !Self.shells.contains(last.split(separator: "/").last ?? "")
  }
}
