/// How much of the node's disk a token may fill, and has filled.
package struct TeamRoom: Sendable {
  package let limitBytes: Int64
  package var usedBytes: Int64

  package var freeBytes: Int64 { limitBytes - usedBytes }

  /// What a member whose files do not fit has to know.
  package var advice: String {
    let hasOthers = usedBytes > limitBytes / 20
    let remedy = hasOthers ? "Delete a job's outputs with `p2pnode job ID discard`, or ask" : "Ask"
    return "Your token may store \(ByteText.format(limitBytes)) on the node, of which "
      + "\(ByteText.format(max(0, freeBytes))) is free. \(remedy) the node's owner to raise team.disk"
  }

  /// Why so many more bytes do not fit; nil if they do.
  ///
  /// - Parameter subject: what has that size.
  package func obstacle(toAdding bytes: Int64, of subject: String) -> String? {
    bytes > freeBytes ? "\(subject) needs at least \(ByteText.format(bytes)). \(advice)" : nil
  }
}
