import Foundation

/// The way into a sandbox, whose loopback address the machine cannot reach: it runs inside.
public enum InsideRelay {
  /// Joins standard input and output to the container's ssh server, until that closes.
  public static func run() throws {
    guard let server = NetworkNamespace.connectHere(to: ContainerFiles.port) else {
      throw StorageError(errno: errno, "the ssh server")
    }
    Thread.detachNewThread {
      copy(from: STDIN_FILENO, to: server)
      shutdown(server, Int32(SHUT_WR))
    }
    copy(from: server, to: STDOUT_FILENO)
  }

  private static func copy(from source: Int32, to target: Int32) {
    let target = FileHandle(fileDescriptor: target)
    var buffer = [UInt8](repeating: 0, count: 131_072)
    while case let count = read(source, &buffer, buffer.count), count > 0 {
      guard (try? target.write(contentsOf: buffer[..<count])) != nil else { return }
    }
  }
}
