import CommandSupport
import Files
import Foundation
import NodeAPI
import Proofs

/// Reads the files that `verify` checks.
enum ReceiptFile {
  /// The most bytes of a file, or of all files in a directory: some hundred thousands of receipts.
  static let maximumBytes = 512 << 20

  /// Checks each receipt of the file at `path`, or of the `.json` files in the directory there, in the order of their
  /// names; `-` is standard input, unless the commands come from there.
  static func check(_ path: String, readsStandardInput: Bool) throws -> [ReceiptVerdict] {
    guard path != "-" || readsStandardInput else {
      throw CommandFailure("standard input is already used for commands; give a file's path instead")
    }
    guard path == "-" || !isDirectory(path) else { return try checkDirectory(path) }
    let bytes =
      path == "-"
      ? try WholeFile.read(.standardInput, path: "standard input", limit: maximumBytes)
      : try WholeFile.read(path, limit: maximumBytes)
    if let verdict = ReceiptChecks.verdict(ofReport: bytes) { return [verdict] }
    return ReceiptChecks.verdicts(of: [(nil, try documents(in: bytes, of: path))])
  }

  /// What a check of a directory leaves out.
  static func skippedNames(in path: String) throws -> [String] {
    path != "-" && isDirectory(path) ? try Folder.names(in: path).filter { !$0.hasSuffix(".json") } : []
  }

  private static func isDirectory(_ path: String) -> Bool {
    var isDirectory: ObjCBool = false
    return FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) && isDirectory.boolValue
  }

  private static func checkDirectory(_ path: String) throws -> [ReceiptVerdict] {
    let names = try Folder.names(in: path)
    var files: [(name: String?, documents: [ArraySlice<UInt8>])] = []
    var (byteCount, documentCount) = (0, 0)
    for name in names where name.hasSuffix(".json") {
      let file = path.hasSuffix("/") ? path + name : path + "/" + name
      let bytes = try WholeFile.read(file, limit: maximumBytes)
      let documents = try documents(in: bytes, of: file)
      (byteCount, documentCount) = (byteCount + bytes.count, documentCount + documents.count)
      guard byteCount <= maximumBytes, documentCount <= ReceiptVerdict.maximumDocuments else {
        throw CommandFailure(
          "the files in \(path) are too large to verify at once: the limit is "
            + "\(ReceiptVerdict.maximumDocuments) receipts in \(maximumBytes) bytes")
      }
      files.append((name, documents))
    }
    return ReceiptChecks.verdicts(of: files)
  }

  private static func documents(in bytes: [UInt8], of path: String) throws -> [ArraySlice<UInt8>] {
    do {
      return try ReceiptVerdict.documents(in: bytes)
    } catch {
      if case .tooMany(let limit) = error {
        throw CommandFailure("\(path) has too many receipts: the limit is \(limit) at a time")
      }
      throw CommandFailure("\(path) is not a complete receipt or list of receipts: \(error)")
    }
  }
}
