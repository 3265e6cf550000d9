import NodeCrypto

/// State files have ids in hexadecimal.
extension Dictionary {
  /// Leaves out the keys that are not ids.
  init<Tag>(hexKeyed stored: [String: Value]) where Key == Identifier<Tag> {
    self.init(stored.compactMap { hex, value in Key(hex: hex).map { ($0, value) } }) { $1 }
  }

  func hexKeyed<Tag>() -> [String: Value] where Key == Identifier<Tag> {
    [String: Value](uniqueKeysWithValues: map { ($0.hex, $1) })
  }
}
