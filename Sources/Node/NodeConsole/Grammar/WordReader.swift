import Market

/// Reads a command line word by word, and reports errors at the current word.
package struct WordReader {
  private(set) var words: [String]
  /// The index of the next word. Reading starts after the command's name.
  private(set) var position = 1

  var isAtEnd: Bool { position == words.count }

  /// The next word in lowercase; nil at the end.
  var upcoming: String? { isAtEnd ? nil : words[position].lowercased() }

  /// An error at the word that was read last.
  func failure(_ reason: CommandError.Reason) -> CommandError { failure(reason, at: position - 1) }

  func failure(_ reason: CommandError.Reason, at position: Int) -> CommandError {
    CommandError(reason: reason, words: words, position: position)
  }

  /// The error for a line that ends without a part that its command needs.
  func failure(lacking part: String, in command: any CommandDeclaration) -> CommandError {
    failure(.lacks(command: command.name, part: part, usage: command.usage), at: words.count)
  }

  /// The next word, unchanged; `what` names it in the error when it is missing.
  mutating func next(_ what: String) throws(CommandError) -> String {
    guard !isAtEnd else { throw failure(.missing(what, after: words[position - 1]), at: position) }
    position += 1
    return words[position - 1]
  }

  /// Reads the next word if it is `word`.
  mutating func accept(_ word: String) -> Bool {
    guard upcoming == word.lowercased() else { return false }
    position += 1
    return true
  }

  /// Reads the next word, which must be one of `allowed`.
  mutating func expect(_ allowed: String...) throws(CommandError) -> String {
    let names = allowed.map { "\"\($0)\"" }.joined(separator: " or ")
    let word = try next(names)
    guard allowed.contains(word.lowercased()) else { throw failure(.unknownWord(word, allowed: allowed)) }
    return word.lowercased()
  }

  /// Reads the word of one of an enum's cases; `what` names it in the error when it is missing.
  mutating func choice<Choice: CaseIterable & RawRepresentable<String>>(_ what: String) throws(CommandError) -> Choice {
    let word = try next(what)
    if let choice = Choice(rawValue: word.lowercased()) { return choice }
    throw failure(.unknownWord(word, allowed: Choice.allCases.map(\.rawValue)))
  }

  /// Reads a word that `parse` accepts. The error for a missing word asks for `expected`, or else for `allowed`.
  mutating func value<Value>(
    _ name: String, expecting expected: String? = nil, allowed: String, _ parse: (String) -> Value?
  ) throws(CommandError) -> Value {
    let word = try next(expected ?? allowed)
    guard let value = parse(word) else { throw failure(.notAllowed(name: name, value: word, allowed: allowed)) }
    return value
  }

  /// Reads a whole number within `allowed`, which may end in one of `suffixes`.
  mutating func number(_ name: String, in allowed: ClosedRange<Int64>, suffixes: String = "") throws(CommandError)
    -> Int64
  {
    let range =
      "a whole number from \(allowed.lowerBound)" + (allowed.upperBound == .max ? "" : " to \(allowed.upperBound)")
    return try value(name, expecting: "the \(name)", allowed: range) { word in
      let digits = word.last.map(suffixes.contains) == true ? word.dropLast() : word[...]
      guard digits.isDigits, let number = Int64(digits), allowed.contains(number) else { return nil }
      return number
    }
  }

  /// Reads a span of time, such as `1h30m` or `12 hours`, in milliseconds.
  mutating func duration() throws(CommandError) -> TimeSpan {
    let word = try next(DurationText.allowed)
    if let count = word.wholeMatch(of: /([0-9]+)M/)?.1 {
      throw failure(.ambiguous(word, readings: ["minutes (\(count)m)", "months, which you give in days (30d)"]))
    }
    guard let span = longest(ofWords: 8, { DurationText.parse($0.lowercased()) }) else {
      throw failure(.notAllowed(name: "duration", value: word, allowed: DurationText.allowed))
    }
    return span
  }

  /// Reads a moment.
  mutating func time() throws(CommandError) -> TypedTime {
    let start = position
    let word = try next("a time such as " + TimeExpression.allowed)
    guard let time = longest(ofWords: TimeExpression.maximumWords, TimeExpression.init) else {
      throw failure(.notAllowed(name: "time", value: word, allowed: TimeExpression.allowed))
    }
    return TypedTime(expression: time, text: words[start..<position].joined(separator: " "), position: start)
  }

  /// Reads `this week` or `next week`, if that follows. A week begins on Monday.
  mutating func week() -> (start: TypedTime, end: TypedTime)? {
    let text = words[position...].prefix(2).joined(separator: " ").lowercased()
    guard text == "this week" || text == "next week" else { return nil }
    position += 2
    let start: TimeExpression = text == "this week" ? .now : .day(.nextWeekday(0), nil)
    return (
      TypedTime(expression: start, text: text, position: position - 2),
      TypedTime(expression: .day(.weekday(0), nil), text: text, position: position - 1)
    )
  }

  /// Whether the next words are a week or a day.
  var isAtPeriod: Bool {
    var ahead = self
    return ahead.week() != nil || isAtDay
  }

  /// Whether the next words are a day, with or without a time.
  var isAtDay: Bool {
    var ahead = self
    if case .day? = try? ahead.time().expression { return true }
    return false
  }

  /// Splits the next word after a match of `prefix`, if anything follows that match.
  mutating func separate(_ prefix: Regex<Substring>) {
    guard !isAtEnd, let head = words[position].prefixMatch(of: prefix)?.output, head != words[position] else { return }
    words[position...position] = [String(head), String(words[position].dropFirst(head.count))]
  }

  /// Makes one word of as many of the next ones as have a meaning together.
  mutating func join(atMost count: Int, where hasMeaning: (String) -> Bool) {
    let ends = stride(from: min(position + count, words.count), to: position + 1, by: -1)
    guard let end = ends.first(where: { hasMeaning(words[position..<$0].joined(separator: " ")) }) else { return }
    words[position..<end] = [words[position..<end].joined(separator: " ")]
  }

  /// Reads on from the last word for as far as the words together have a meaning.
  private mutating func longest<Value>(ofWords count: Int, _ meaning: (String) -> Value?) -> Value? {
    let start = position - 1
    for end in (position...min(start + count, words.count)).reversed() {
      guard let value = meaning(words[start..<end].joined(separator: " ")) else { continue }
      position = end
      return value
    }
    return nil
  }

  /// Reads words that are separated by commas, with or without blanks around them. `element` is called after each one
  /// is read.
  mutating func list(
    _ what: String, element: (String, Self) throws(CommandError) -> Void
  ) throws(CommandError) {
    var isOpen = true
    while isOpen {
      let word = try next(what)
      for part in word.split(separator: ",") { try element(String(part), self) }
      isOpen = word.hasSuffix(",") || upcoming?.hasPrefix(",") == true
    }
  }

  /// Reads a list in which no value may occur twice. `parse` gets each word, and whether it is the first.
  mutating func distinctList<Value: Equatable>(
    _ what: String, parse: (String, _ isFirst: Bool, Self) throws(CommandError) -> Value
  ) throws(CommandError) -> [Value] {
    var values: [Value] = []
    try list(what) { (word, reader) throws(CommandError) in
      let value = try parse(word, values.isEmpty, reader)
      guard !values.contains(value) else { throw reader.failure(.repeated(word)) }
      values.append(value)
    }
    return values
  }

  /// All words that are left, with blanks between them; nil when there are none.
  mutating func rest() -> String? {
    defer { position = words.count }
    return isAtEnd ? nil : words[position...].joined(separator: " ")
  }

  /// Fails unless the whole line has been read.
  func finish(usage: String) throws(CommandError) {
    guard isAtEnd else { throw failure(.excess(words[position], usage: usage), at: position) }
  }
}
