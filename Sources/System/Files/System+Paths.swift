import SystemPackage

extension Stat {
  /// The status of what is at a path, or of what a link there leads to. Nil if that cannot be read.
  package init?(of path: String) { try? self.init(path) }

  /// The same without following a link at the end of the path.
  package init?(ofEntry path: String) { try? self.init(path, followTargetSymlink: false) }

  /// When the contents last changed, since the Unix epoch. Any 64-bit time fits.
  package var modifiedNanoseconds: Int128 { Int128(st_mtim.tv_sec) * 1_000_000_000 + Int128(st_mtim.tv_nsec) }
}

extension FileDescriptor {
  /// Opens a file that child processes do not inherit. A file that this creates is private.
  package init(opening path: String, _ mode: AccessMode = .readOnly, _ options: OpenOptions = []) throws(FileError) {
    do {
      self = try .open(path, mode, options: options.union(.closeOnExec), permissions: .ownerReadWrite)
    } catch {
      let number = (error as? Errno ?? .ioError).rawValue
      throw mode == .readOnly ? .unreadable(path: path, errno: number) : .unwritable(path: path, errno: number)
    }
  }

  /// Closes it and ignores errors. A caller that needs its writes to last must sync first.
  package func release() { try? close() }
}
