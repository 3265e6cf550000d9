import Accounts
import Market
import NodeAPI
import NodeCrypto
import Payments

/// The owner's program in `pay.confirm`. It reads the expected payments as JSON, and prints the id of each one that has
/// arrived. A line of the form `ID note TEXT` tells the owner something about a payment.
struct ConfirmProgram: Sendable {
  /// What one run has printed about the payments that it was asked about.
  struct Findings: Equatable {
    /// The most characters of a note.
    static let maximumNoteLength = 400

    /// The ids of the payments that have arrived.
    var arrived: Set<Digest> = []
    /// The notes, by the id of their payment.
    var notes: [Digest: String] = [:]

    /// Reads a program's output. Lines of any other form, or about other payments, are ignored.
    init(output: String, askedAbout asked: Set<Digest>) {
      for line in output.split(whereSeparator: \.isNewline) {
        let words = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
        guard let id = Digest(hex: String(words[0])), asked.contains(id) else { continue }
        if words.count == 1 {
          arrived.insert(id)
        } else if words.count == 3, words[1] == "note" {
          notes[id] = TerminalText.clean(String(words[2].prefix(Self.maximumNoteLength)))
        }
      }
    }
  }

  /// One payment in the program's input.
  private struct Item: Encodable {
    let id: String
    let payer: String
    let reference: String
    let amount: String
    let way: String
    let address: String
    let currency: String
    let contract: String
    let chain: Int64
    let decimals: Int64
    let timeMs: Timestamp
    let earlier: Int
    let credited: String
    let creditedBeforeMs: Timestamp
    let restoredMs: Timestamp?

    init(_ expected: ExpectedPayment) {
      id = expected.payment.id.hex
      payer = expected.payment.payer.hex
      reference = expected.payment.reference
      amount = expected.payment.sentText
      way = "\(expected.method.kind)"
      address = expected.method.address
      currency = expected.method.currency
      contract = expected.method.contract
      chain = expected.method.chain
      decimals = expected.method.decimals
      timeMs = expected.payment.time
      earlier = expected.earlier
      credited = PaymentMethod.text(ofAmount: expected.credited)
      creditedBeforeMs = expected.creditedBefore
      restoredMs = expected.restoreTime
    }
  }

  /// The command for `/bin/sh`.
  let command: String
  /// Where it runs.
  let directory: String

  func run(expecting expected: [ExpectedPayment]) throws -> Findings {
    let input = try NodeJSON.text(expected.map(Item.init))
    let output = try OwnersCommand.output(of: command, in: directory, input: input)
    return Findings(output: String(decoding: output, as: UTF8.self), askedAbout: Set(expected.map(\.payment.id)))
  }
}
