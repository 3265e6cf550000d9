import NodeCrypto

/// Storage that outlives a job, and appears as a folder on its machine.
package struct Bucket: Codable, Hashable, Sendable {
  /// Who copies between the bucket and the machine.
  package enum Route: String, Codable, Sendable {
    /// The renter's computer, with rclone. The credentials stay there.
    case throughRenter
    /// The machine, with rclone and the credentials in the task's variables.
    case direct
    /// Nobody: the storage is a folder on the renter's computer.
    case localFolder
  }

  /// While a task runs, a file is uploaded once it has not changed for so long. A checkpoint that is still being written
  /// would otherwise stay in the bucket under its temporary name.
  package static let settlingSeconds: Int64 = 15

  /// What the task's file calls it, such as `s3://name/path`.
  package let url: String
  /// Its path for rclone, or the local folder.
  package let location: String
  package let route: Route
  /// Where it appears, like ``JobTask/Mount/target``.
  package let target: String
  /// Whether what the task writes there is copied back.
  package let isWritable: Bool
  /// Whether it is a single object rather than a folder.
  package var isFile = false
  /// Its size at the launch.
  package var bytes: Int64 = 0

  package init(url: String, location: String, route: Route, target: String, isWritable: Bool) {
    self.url = url
    self.location = location
    self.route = route
    self.target = target
    self.isWritable = isWritable
  }

  var isDirect: Bool { route == .direct }

  /// A name for its copies, which is the same in every job.
  package var key: String {
    let digest: Digest = Blake2b.hash(Array(location.utf8))
    return digest.short(16)
  }
}
