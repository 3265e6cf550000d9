import NodeAPI

/// What the node tells a command that it runs for another computer.
///
/// The command writes each ``ClientRequest`` as a line of JSON to a socket, and reads an ``Answer`` from it.
package struct RemoteSession: Codable, Sendable {
  package struct Answer: Codable, Sendable {
    package let text: String?

    package init(text: String?) { self.text = text }
  }

  /// The environment variable that has the session as JSON.
  package static let variable: String = "P2PNODE_REMOTE_SESSION"
  /// The socket, which follows the standard streams.
  package static let descriptor: Int32 = 3

  package let request: RemoteCommandRequest
  package let token: String
  /// The command's own folder, which the node removes afterwards.
  package let folder: String
  package let diskLimitBytes: Int64

  package init(request: RemoteCommandRequest, token: String, folder: String, diskLimitBytes: Int64) {
    self.request = request
    self.token = token
    self.folder = folder
    self.diskLimitBytes = diskLimitBytes
  }

  /// Where the node puts the caller's upload.
  package var archive: String { folder + "/upload.tar" }
}
