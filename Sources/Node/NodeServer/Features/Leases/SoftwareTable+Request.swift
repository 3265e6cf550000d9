import NodeFiles
import WorkerProtocol

extension SoftwareTable {
  /// Read for each request, as commands read it, so that the two agree after the owner has changed it.
  static func loadForRequest() throws(Problem) -> SoftwareTable {
    do { return try load() } catch { throw .notNow("The software table is invalid", "\(error)") }
  }
}
