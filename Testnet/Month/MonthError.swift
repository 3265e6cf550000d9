/// Something that a user would not accept.
struct MonthError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

func require(_ holds: Bool, _ complaint: @autoclosure () -> String) throws {
  guard holds else { throw MonthError(complaint()) }
}

/// Repeats an attempt for as long as a user would, and then throws its last error.
@discardableResult
func retrying<Value>(_ attempt: () async throws -> Value) async throws -> Value {
  let deadline = ContinuousClock.now + .seconds(180)
  while true {
    do {
      return try await attempt()
    } catch  where ContinuousClock.now < deadline {
      try await Task.sleep(for: .seconds(1))
    }
  }
}
