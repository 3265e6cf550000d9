import Foundation

/// The JSON of the worker's socket: one line for each message, with names in snake case.
public enum WorkerJSON {
  /// The message as a line, with its line break.
  public static func line(_ message: some Encodable) throws -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.keyEncodingStrategy = .convertToSnakeCase
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return Array(try encoder.encode(message)) + [UInt8(ascii: "\n")]
  }

  /// The message in `bytes`. Unknown fields are ignored.
  public static func decode<Message: Decodable>(
    _ type: Message.Type = Message.self, from bytes: some Sequence<UInt8>
  ) throws -> Message {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    return try decoder.decode(type, from: Data(bytes))
  }
}
