import NodeFiles

extension DataDirectory {
  /// Tells the user if it is on a network file system. The node says so only in its log.
  package func warnAboutFileSystem() {
    if let fileSystemWarning { Terminal.write("warning: \(fileSystemWarning)", to: .error) }
  }
}
