import NodeCrypto
import Wire

@testable import Gossip

extension ProtocolVectors {
  /// The answer of a node with nine feeds to a peer that has another print of all feeds.
  var childrenMessage: [UInt8] {
    let heads = (1...9).map { digit in
      let word = UInt64(digit) * 0x1111_1111_1111_1111
      return (
        author: NodeID(word0: word, word1: word, word2: word, word3: word),
        head: Head(
          sequence: 1, entry: EntryID(word0: word, word1: word, word2: word, word3: word), time: Self.start)
      )
    }
    var message = WireCompare()
    message.salt = 0x0102_0304_0506_0708
    let comparison = Comparison(salt: message.salt, heads: heads) { _, _ in nil }
    let answer = comparison.answer([.print(.all, 0)]).answer
    message.parts = .init(Comparison.messages(answer, maximumBytes: 48_000).joined())
    message.reply = true
    return OutgoingMessage.encode(.compare(message))
  }
}
