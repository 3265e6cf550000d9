import Foundation
import NodeAPI
import TestFiles
import TestLength
import Testing

extension NodeProcessTests {
  @Suite("The API and its description", .serialized, .timeLimit(.minutes(45)))
  struct OpenAPITests {
    private static let root = repositoryRoot
    private static let description = root.appendingPathComponent("docs/openapi.json")
    private static let tools = root.appendingPathComponent("Tests/ProcessTests/API")
    /// The programs that `scripts/setup --tests` installs from PyPI.
    private static let programs = root.appendingPathComponent(".build/python/bin")

    /// The tools compute for minutes, and several times as long on a busy machine. This limit only ends one that hangs:
    /// a node that does not answer runs into the timeout of a single request.
    private static let toolLimit = Duration.seconds(1800)

    private static let hasSchemathesis =
      FileManager.default.isExecutableFile(atPath: programs.appendingPathComponent("schemathesis").path)
    private static let missing: Comment =
      "schemathesis is not here: run scripts/setup --tests where PyPI can be reached"

    @Test(
      "the answers of nodes that have traded match the description, and schemathesis finds no error",
      .enabled(if: hasSchemathesis, missing))
    func documents() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try await provider.start(options: ["--http", "127.0.0.1:0"])
        try await renter.start(peers: [try await provider.address()])
        try await agreement(of: [provider, renter])
        var offer = OrderRequest.offer(gpus: 8, priceMicros: 1_000_000)
        offer.attributes = AttributesDocument()
        offer.attributes?.region = "EU-FR"
        _ = try await provider.client.place(offer)
        let cancelled = try await provider.client.place(.offer(gpus: 1, priceMicros: 9_000_000))
        _ = try await provider.client.call(API.cancelOrder, cancelled.id)
        try await agreement(of: [provider, renter])
        for gpus: Int64 in [2, 1, 1] { _ = try await renter.client.place(.bid(gpus: gpus, priceMicros: 1_000_000)) }
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1000))
        // The renter sells too, so that the provider can get a quote.
        var other = OrderRequest.offer(gpus: 4, priceMicros: 5_000_000)
        other.gpuClasses = ["a100-sxm-80g"]
        _ = try await renter.client.place(other)
        try await agreement(of: [provider, renter], trades: 3)
        let listener = try await HTTPListener(of: provider)
        let address = "http://127.0.0.1:\(listener.port)"

        let documents = try await FinishedCommand.run(
          Self.programs.appendingPathComponent("python3").path,
          [Self.tools.appendingPathComponent("documents.py").path, Self.description.path, address, listener.token])
        #expect(documents.isSuccess, "\(documents)")
        let checked = try NodeJSON.decode([String].self, from: documents.output.utf8)
        #expect(checked.count >= 15, "\(checked)")

        let reports = try TemporaryDirectory()
        let generated = try await FinishedCommand.run(
          Self.programs.appendingPathComponent("python3").path,
          [Self.tools.appendingPathComponent("generated.py").path, address, listener.token, reports.path],
          within: Self.toolLimit)
        #expect(generated.exit == .status(0), "\(generated)")

        // A few requests of each kind; `make test-all` asks for as many as the configuration file says.
        let found = try await FinishedCommand.run(
          Self.programs.appendingPathComponent("schemathesis").path,
          [
            "--config-file", Self.tools.appendingPathComponent("schemathesis.toml").path, "run", Self.description.path,
            "--url", address, "--header", "Authorization: Bearer \(listener.token)", "--report-dir", reports.path,
          ] + (TestLength.isFull ? [] : ["--max-examples", "3"]), environment: ["NO_COLOR": "1", "HOME": reports.path],
          within: Self.toolLimit)
        #expect(found.exit == .status(0), "\(found.output.suffix(6000))\n\(found.error.suffix(2000))")
        #expect(try await provider.client.call(API.status).state == .running)
        #expect(!provider.log.contains("a request failed"))
      }
    }
  }
}
