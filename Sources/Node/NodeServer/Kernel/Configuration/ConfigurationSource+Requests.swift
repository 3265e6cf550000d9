extension ConfigurationSource {
  /// Writes the values that a request has asked for. Call it during a turn of ``edits``.
  ///
  /// - Parameter failure: the problem's title if the file cannot be written.
  /// - Returns: the new settings, for the caller to apply.
  func save(_ texts: [String: [String]], failure: String) throws(Problem) -> NodeSettings {
    let file: ConfigurationText
    do { file = try edited(texts: texts) } catch { throw .badRequest("\(error)") }
    do {
      try file.save()
      return try settings()
    } catch {
      throw .notNow(failure, "\(error)")
    }
  }
}
