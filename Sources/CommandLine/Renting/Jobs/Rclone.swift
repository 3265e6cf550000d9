import Foundation
import Programs

/// rclone, which reaches buckets with the renter's credentials.
enum Rclone {
  enum Failure: Error, CustomStringConvertible {
    case notFound
    case other(String)

    var description: String {
      switch self {
      case .notFound: "it does not exist"
      case .other(let message): message
      }
    }
  }

  /// What the names of the variables begin with that say how to reach storage.
  private static let variablePrefixes = ["AWS_", "RCLONE_", "GOOGLE_APPLICATION_CREDENTIALS", "AZURE_"]
  /// rclone's exit statuses for a folder and for a file that do not exist.
  private static let notFoundStatuses: [Int32?] = [3, 4]
  /// How long a question about a bucket may take. Listing a large one takes a while.
  private static let questionTime = Duration.seconds(300)

  /// Those of an environment's variables that rclone reads, each as a name and a value.
  static func variables(in environment: [String: String]) -> [[String]] {
    environment.filter { name, _ in variablePrefixes.contains(where: name.hasPrefix) }.map { [$0, $1] }
  }

  static func run(_ arguments: [String], within limit: Duration? = nil) async throws(Failure) -> [UInt8] {
    guard Program.find("rclone") != nil else {
      throw .other("rclone is not installed; get it with: apt install rclone")
    }
    // Many versions of rclone refuse to start with this variable of AWS's, and take the same file as an option.
    let certificates = ProcessInfo.processInfo.environment["AWS_CA_BUNDLE"].map { ["--ca-cert", $0] } ?? []
    let rclone = ["env", "-u", "AWS_CA_BUNDLE", "rclone", "--quiet", "--contimeout", "15s"] + certificates
    do {
      return try await BackgroundProgram.run(rclone + arguments, within: limit)
    } catch {
      if notFoundStatuses.contains(error.status) { throw .notFound }
      // Each message begins with the date and the time, and may continue on further lines.
      let message = error.errorOutput.matches(of: /(?m)^[0-9\/]{10} [0-9:]{8} (.*)/).last?.1
      throw .other(String((message ?? error.reason[...]).prefix(300)))
    }
  }

  /// The size of a bucket, and whether it is a single object.
  static func measure(_ location: String) async throws(Failure) -> (bytes: Int64, count: Int64, isFile: Bool) {
    struct Size: Decodable {
      let count: Int64
      let bytes: Int64
    }
    let once = ["--retries", "1", "--low-level-retries", "2"]
    let answer = try await run(["size", "--json", location] + once, within: questionTime)
    guard let size = try? JSONDecoder().decode(Size.self, from: Data(answer)) else {
      throw .other("rclone returned unexpected output")
    }
    guard size.count == 1 else { return (size.bytes, size.count, false) }
    let entry = try await run(["lsjson", "--stat", location] + once, within: questionTime)
    return (size.bytes, 1, String(decoding: entry, as: UTF8.self).contains(/"IsDir":\s*false/))
  }

  /// The names of the remotes in rclone's configuration.
  static func remotes() async -> Set<String> {
    let lines = (try? await run(["listremotes"], within: questionTime)) ?? []
    return Set(String(decoding: lines, as: UTF8.self).split(separator: "\n").map { String($0.dropLast()) })
  }
}
