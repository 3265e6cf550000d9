import Foundation
import Market

/// What a release wrote and answered. The README in its folder describes it.
struct ReleasedFixtures: Sendable {
  static let of7efc3c9 = ReleasedFixtures(commit: "7efc3c9", restartTime: 1_798_447_500_000)
  static let ofE08d389 = ReleasedFixtures(commit: "e08d389", restartTime: 1_798_601_700_000)
  static let ofFd86957f = ReleasedFixtures(commit: "fd86957f", restartTime: 1_798_870_920_000)
  static let ofD9244673 = ReleasedFixtures(commit: "d9244673", restartTime: 1_799_056_440_000)
  static let ofCcba8330 = ReleasedFixtures(commit: "ccba8330", restartTime: 1_799_165_359_000)

  let commit: String
  /// Shortly after its nodes were stopped, when no order, lease or token had expired. In milliseconds since the Unix
  /// epoch.
  let restartTime: Timestamp

  func path(_ name: String) -> String { "\(TestPython.root)/Tests/Fixtures/\(commit)/\(name)" }

  func names(in folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: path(folder)).sorted()
  }

  func text(_ name: String) throws -> String {
    String(decoding: try Data(contentsOf: URL(fileURLWithPath: path(name))), as: UTF8.self)
  }

  /// The release's answers in `answers/NAME.json`, by what it was asked.
  func answers(_ name: String) throws -> [String: JSONValue] {
    try JSONDecoder().decode([String: JSONValue].self, from: Data(text("answers/\(name).json").utf8))
  }
}

/// JSON without the program's own types, which would hide a field that they have lost.
enum JSONValue: Decodable, Equatable, Sendable {
  case null
  case boolean(Bool)
  case number(Foundation.Decimal)
  case string(String)
  case array([JSONValue])
  case object([String: JSONValue])

  init(parsing text: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(text.utf8)) }

  init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    if container.decodeNil() {
      self = .null
    } else if let string = try? container.decode(String.self) {
      self = .string(string)
    } else if let boolean = try? container.decode(Bool.self) {
      self = .boolean(boolean)
    } else if let number = try? container.decode(Foundation.Decimal.self) {
      self = .number(number)
    } else if let array = try? container.decode([JSONValue].self) {
      self = .array(array)
    } else {
      self = .object(try container.decode([String: JSONValue].self))
    }
  }

  /// What is missing or changed since an earlier value. Objects may have gained fields.
  func changes(since earlier: JSONValue, at path: String) -> [String] {
    switch (self, earlier) {
    case (.object(let fields), .object(let earlierFields)):
      earlierFields.flatMap { name, value in
        fields[name]?.changes(since: value, at: "\(path).\(name)") ?? ["\(path).\(name) is missing"]
      }
    case (.array(let elements), .array) where elements.contains(where: \.isUnbilled):
      JSONValue.array(elements.filter { !$0.isUnbilled }).changes(since: earlier, at: path)
    case (.array(let elements), .array(let earlierElements)) where elements.count == earlierElements.count:
      elements.indices.flatMap { elements[$0].changes(since: earlierElements[$0], at: "\(path)[\($0)]") }
    default:
      self == earlier ? [] : ["\(path) is \(self), but was \(earlier)"]
    }
  }

  /// Whether it is an account's line or a row of earnings that only lists trades without a bill. Releases left those out.
  private var isUnbilled: Bool {
    guard case .object(let fields) = self else { return false }
    if fields["by_hand"] != nil, fields["amount_micros"] == .number(0) { return true }
    let figures = ["agreed_micros", "claimed_micros", "sold_gpu_seconds", "idle_gpu_seconds"]
    return fields["booked_micros"] != nil && figures.allSatisfy { fields[$0] == .number(0) }
  }
}
