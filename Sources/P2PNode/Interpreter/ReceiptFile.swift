import Files
import Foundation
import NodeAPI
import NodeServer

/// Reads the files that `verify` checks.
enum ReceiptFile {
  /// The most bytes of a file, or of all files in a directory: some hundred thousands of receipts.
  static let maximumBytes = 512 << 20

  /// Checks each receipt of the file at `path`, or of the `.json` files in the directory there, in the order of their
  /// names; `-` is standard input, unless the commands come from there.
  static func check(_ path: String, readsStandardInput: Bool) throws(ReceiptFileReadError) -> [ReceiptVerdict] {
    guard path != "-" || readsStandardInput else { throw .standardInputTaken }
    guard path == "-" || !isDirectory(path) else { return try checkDirectory(path) }
    let bytes: [UInt8]
    do {
      bytes =
        path == "-"
        ? try WholeFile.read(descriptor: STDIN_FILENO, path: "standard input", limit: maximumBytes)
        : try WholeFile.read(path, limit: maximumBytes)
    } catch {
      throw .file(error)
    }
    if let verdict = ReceiptChecks.verdict(ofReport: bytes) { return [verdict] }
    return ReceiptChecks.verdicts(of: [(nil, try documents(in: bytes, of: path))])
  }

  private static func isDirectory(_ path: String) -> Bool {
    var isDirectory: ObjCBool = false
    return FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) && isDirectory.boolValue
  }

  private static func checkDirectory(_ path: String) throws(ReceiptFileReadError) -> [ReceiptVerdict] {
    let names = ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).sorted()
    var files: [(name: String?, documents: [ArraySlice<UInt8>])] = []
    var (byteCount, documentCount) = (0, 0)
    for name in names where name.hasSuffix(".json") {
      let file = path.hasSuffix("/") ? path + name : path + "/" + name
      let bytes: [UInt8]
      do { bytes = try WholeFile.read(file, limit: maximumBytes) } catch { throw .file(error) }
      let documents = try documents(in: bytes, of: file)
      (byteCount, documentCount) = (byteCount + bytes.count, documentCount + documents.count)
      guard byteCount <= maximumBytes, documentCount <= ReceiptVerdict.maximumDocuments else {
        throw .tooMuch(directory: path)
      }
      files.append((name, documents))
    }
    return ReceiptChecks.verdicts(of: files)
  }

  private static func documents(
    in bytes: [UInt8], of path: String
  ) throws(ReceiptFileReadError) -> [ArraySlice<UInt8>] {
    do { return try ReceiptVerdict.documents(in: bytes) } catch { throw .notReceipts(path: path, reason: error) }
  }
}

/// Why a file of receipts was not read.
enum ReceiptFileReadError: Error, Equatable, CustomStringConvertible {
  /// The file was not read.
  case file(FileError)
  /// It holds something else, only a part, or more than is allowed.
  case notReceipts(path: String, reason: NodeJSONError)
  /// The files of a directory are too much together.
  case tooMuch(directory: String)
  /// The lines of a script come from standard input.
  case standardInputTaken

  var description: String {
    switch self {
    case .file(let error): error.description
    case .notReceipts(let path, .tooMany(let limit)):
      "\(path) has too many receipts: the limit is \(limit) at a time"
    case .notReceipts(let path, let reason):
      "\(path) is not a complete receipt or list of receipts: \(reason)"
    case .tooMuch(let directory):
      "the files in \(directory) are too large to verify at once: the limit is "
        + "\(ReceiptVerdict.maximumDocuments) receipts in \(ReceiptFile.maximumBytes) bytes"
    case .standardInputTaken: "standard input is already used for commands; give a file's path instead"
    }
  }
}
