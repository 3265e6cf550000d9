import Foundation
import NodeAPI
import NodeCrypto
import Testing

private let release = ReleasedFixtures.of7efc3c9

extension NodeProcessTests {
  @Suite("Exports of the release 7efc3c9", .serialized)
  struct ReleasedExportTests {
    /// For each kind of export, texts that come right before a figure that a forger might raise.
    private static let figures = [
      "receipts": [#""gpus" : "#],
      "fraud": [#""sequence" : "#],
      "broken": [#""gpus" : "#],
      "shed": [#""watts" : "#],
      "statement": [" x h100-sxm-80g for "],
      "evidence": [#""revenue_micros" : "#, "bought for "],
    ]

    private func verify(_ text: String) async throws -> FinishedCommand {
      try await NodeBinary.run(["verify", "--json", "-"], input: text)
    }

    /// - Returns: the reason.
    @discardableResult
    private func expectInvalid(_ text: String) async throws -> String {
      let result = try await verify(text)
      #expect(result.exit == .status(1))
      let verdicts: [ReceiptVerdict] = try NodeJSON.decode(from: result.output.utf8)
      #expect(verdicts.allSatisfy { !$0.valid })
      return try #require(verdicts.first?.error)
    }

    @Test(
      "an export gets the release's verdict, and is invalid once a figure is raised",
      arguments: try ReleasedFixtures.of7efc3c9.names(in: "exports"))
    func verdict(_ name: String) async throws {
      let text = try release.text("exports/\(name)")
      let released = try #require(try release.answers("verify")[name])
      let result = try await verify(text)
      #expect(result.isSuccess, "\(result)")
      #expect(try JSONValue(parsing: result.output).changes(since: released, at: name) == [])

      let kind = String(name.prefix(while: \.isLetter))
      let figure = try #require(Self.figures[kind]?.first { text.contains($0) })
      try await expectInvalid(text.replacing(figure, with: figure + "1"))
    }

    @Test("evidence is invalid if its issuer signs a sentence that the documents do not support")
    func misleadingIssuer() async throws {
      let key = try Data(contentsOf: URL(fileURLWithPath: release.path("nodes/provider/identity.key")))
      let passphrase = SecretBytes(copying: Array(TestNode.passphrase.utf8))
      let issuer = try IdentityFile.decode(Array(key), passphrase: passphrase)

      var evidence: EvidenceDocument = try NodeJSON.decode(
        from: release.text("exports/evidence-period.json").utf8)
      let network = try #require(NetworkID(hex: evidence.network))
      evidence.summary?.claims[0].terms = "nobody gets any of the earnings"
      evidence.signature = nil
      evidence.signature = issuer.sign(Array(try NodeJSON.encode(evidence)), domain: .evidence, network: network).hex
      for format in EvidenceFormat.allCases {
        let reason = try await expectInvalid(format.text(evidence))
        #expect(reason.contains("summary"))
      }
    }
  }
}
