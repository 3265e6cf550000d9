import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Resales, shares and pledges", .serialized, .timeLimit(.minutes(15)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct ClaimTests {
    @Test("hours are shared, resold, pledged and foreclosed while each party loses its store, and the sums are exact")
    func financing() async throws {
      let chain = try await LocalChain.forTest()
      let settings = chain.settings("poll: 1s")
      let providerSettings = chain.providerSettings + "resale: {allow: all}\n"
      try await RentalScene.with(price: 9, settings: providerSettings, renterSettings: settings) { rental in
        let deal = try await Financing(rental, on: chain, settings: settings)
        let share = try await deal.sellShare()
        let lease = try await deal.rent()
        let resale: ClaimDocument = try await rental.renter.document("resell", "\(lease.name) at 18 gpus 1")
        let pledge = try await deal.pledge(lease)
        #expect(
          try await rental.renter.command("resell", "\(lease.name) at 18 gpus 1 from +5m").error.contains("already"))
        #expect(try await rental.renter.command("end", lease.name).error.contains("pledged"))

        try await deal.restore(rental.provider, options: ["--worker", rental.worker.socket])
        try await deal.claim(pledge, at: rental.provider, "is back") { $0.state == .active }
        try await deal.claim(resale, at: rental.provider, "is on sale again") { $0.hours?.offers.isEmpty == false }
        // A restored provider credits a holder only after comparing their account, which the renter has to outlive.
        let renterID = try rental.renter.id()
        try await rental.provider.account("the account is compared") { $0.node == renterID && $0.doubt == nil }

        try await rental.renter.kill()
        let resold = try await deal.buy(resale, at: "18")
        try await deal.restore(rental.renter)
        try await deal.claim(resale, at: rental.renter, "is credited") {
          $0.proceedsMicros == Financing.afterFee(resold)
        }

        try await deal.restore(deal.lender)
        try await deal.claim(pledge, at: deal.lender, "is overdue") { $0.actions.contains(.foreclose) }
        #expect(try await deal.lender.command("claim", pledge.id, "foreclose").isSuccess)
        let foreclosed = try await deal.buy(pledge, at: "9")
        try await deal.claim(pledge, at: rental.renter, "leaves the rest to the borrower") {
          $0.state == .closed && $0.proceedsMicros == Financing.afterFee(foreclosed) - Financing.debtMicros
        }
        #expect(try await rental.shell(lease, "cat /workspace/secret") == "mine\n")

        let earned = Financing.shareOfFee(for: resold) + Financing.shareOfFee(for: foreclosed)
        try await deal.expectLenderHas(
          Financing.debtMicros - Financing.loanMicros + earned - Financing.sharePriceMicros)
        try await deal.expectEvidence(for: share, pledge, proceedsMicros: earned)
        try await deal.expectRecords(of: pledge, sharedMicros: earned)
      }
    }
  }
}

/// A provider and a renter, a node that invests in the one and lends to the other, and a buyer of resold hours.
private struct Financing {
  static let fundsMicros: Int64 = 100_000_000
  static let sharePriceMicros: Int64 = 4_000_000
  static let loanMicros: Int64 = 10_000
  static let debtMicros: Int64 = 11_000

  let rental: RentalScene
  let chain: LocalChain
  let lender: TestNode
  let buyer: TestNode

  static func afterFee(_ micros: Int64) -> Int64 { micros * 95 / 100 }

  /// What the investor gets of the provider's fee for a resale.
  static func shareOfFee(for micros: Int64) -> Int64 { (micros - afterFee(micros)) * 30 / 100 }

  init(_ rental: RentalScene, on chain: LocalChain, settings: String) async throws {
    self.rental = rental
    self.chain = chain
    lender = try rental.market.node("lender")
    buyer = try rental.market.node("buyer")
    for node in [lender, buyer] {
      try node.configure(settings)
      try await node.start(peers: [try await rental.provider.address()])
    }
    for node in [rental.provider, rental.renter, lender, buyer] { try await chain.fund(node, micros: Self.fundsMicros) }
  }

  @discardableResult
  func claim(_ claim: ClaimDocument, at node: TestNode, _ what: String, _ holds: (ClaimDocument) -> Bool) async throws
    -> ClaimDocument
  {
    try await eventually("at \(node.name), the \(claim.kind) \(what)", within: .seconds(180)) {
      let present = try await node.client.call(API.claim, claim.id)
      return holds(present) ? present : nil
    }
  }

  private func accept(_ offered: ClaimDocument) async throws -> ClaimDocument {
    try await claim(offered, at: lender, "is offered") { $0.actions.contains(.accept) }
    #expect(try await lender.command("claim", offered.id, "accept").isSuccess)
    return try await claim(offered, at: lender, "is paid for") { $0.state == .active }
  }

  func sellShare() async throws -> ClaimDocument {
    try await accept(rental.provider.document("share", "30% of all with \(lender.id()) for 12 months up to 50 at 4"))
  }

  func rent() async throws -> LeaseDocument {
    let _: OrderDocument = try await rental.renter.document("bid", "2 h100-sxm-80g at 9 for 30m within 1h")
    let lease = try await rental.lease(at: rental.renter, "ready") { $0.state == .ready }
    _ = try await rental.shell(lease, "echo mine > /workspace/secret")
    return lease
  }

  func pledge(_ lease: LeaseDocument) async throws -> ClaimDocument {
    try await accept(
      rental.renter.document("pledge", "\(lease.name) to \(lender.id()) until +75s for 0.01 repay 0.011"))
  }

  /// Buys a minute of a GPU, and finds nothing of the renter's on the machine.
  ///
  /// - Returns: what the buyer has signed for them, once the provider has reported that as paid.
  func buy(_ claim: ClaimDocument, at price: String) async throws -> Int64 {
    let known = try await buyer.client.leases().map(\.id)
    // The renter's container restarts first, which can take half a minute on a busy machine.
    let _: OrderDocument = try await buyer.document("bid", "1 h100-sxm-80g at \(price) for 1m within 10m")
    let lease = try await rental.lease(at: buyer, "ready") { $0.state == .ready && !known.contains($0.id) }
    #expect(try await !rental.shell(lease, "ls /workspace", as: buyer).contains("secret"))
    return try await eventually("the sale is reported as paid", within: .seconds(120)) {
      let signed = try await buyer.client.call(API.lease, lease.id).reading?.agreedMicros ?? 0
      let reported = try await rental.provider.client.call(API.claim, claim.id).sales?.first {
        $0.trade == lease.id.hex
      }
      // A sale can be reported before the buyer has signed the final reading, which then raises the amount.
      let meter = try await rental.provider.client.call(API.lease, lease.id).reading
      let isFinal = meter?.claimedMicros == 0 && meter?.agreedMicros == signed
      return signed > 0 && isFinal && reported?.paidMicros == signed ? signed : nil
    }
  }

  /// Kills a node if it runs, and starts it without its store. The buyer's node has the feeds.
  func restore(_ node: TestNode, options: [String] = []) async throws {
    try await node.kill()
    try node.removeStore()
    try node.launch(peers: [try await buyer.address()], options: options)
  }

  func expectLenderHas(_ gainMicros: Int64) async throws {
    let address = try #require(try await lender.client.call(API.wallet).address)
    try await eventually("the lender's wallet has its gain", within: .seconds(120)) {
      try chain.tokens(of: address) == Self.fundsMicros + gainMicros
    }
    try await lender.account("nothing is owed") { $0.agreed.netMicros == 0 }
  }

  /// The loan is in a statement that a stranger can verify, and the share in the earnings of both sides.
  func expectRecords(of pledge: ClaimDocument, sharedMicros: Int64) async throws {
    let statement = try await lender.client.call(API.statementDocument, Month(of: pledge.createdMs).description)
    #expect(statement.lines.contains { $0.kind == "claim" && $0.grossMicros == -Self.loanMicros })
    #expect(try await NodeBinary.run(["verify", "-"], input: NodeJSON.text(statement)).isSuccess)
    for (node, expected) in [(lender, sharedMicros), (rental.provider, -sharedMicros)] {
      let shares = try await node.client.call(API.earnings).filter { $0.source == .shares }
      #expect(shares.map(\.agreedMicros).reduce(0, +) == expected)
    }
  }

  /// Each party's file verifies without a node, and none does once it is edited.
  func expectEvidence(for share: ClaimDocument, _ pledge: ClaimDocument, proceedsMicros: Int64) async throws {
    let month = String(EvidenceFormat.moment(share.createdMs).prefix(7))
    let subjects = [
      (lender, share.id), (lender, pledge.id), (rental.renter, pledge.hours?.lease ?? ""), (rental.provider, month),
    ]
    for (index, (node, subject)) in subjects.enumerated() {
      let file = rental.market.directory.file("evidence-\(index).html")
      let _: EvidenceFileDocument = try await node.document("prove", subject, "to", file)
      let verdict = try await NodeBinary.run(["verify", file])
      #expect(verdict.isSuccess && verdict.output.contains("Only the provider's word"), "\(verdict)")
      let edited = try String(contentsOfFile: file, encoding: .utf8).replacing("bought for ", with: "bought for 1")
      #expect(
        try await NodeBinary.run(["verify", "-"], input: edited).output.contains(
          "the visible page does not match the signed documents"))
    }
    // These stand for /dev/null and /dev/stdout.
    let (pipe, link) = (rental.market.directory.file("pipe"), rental.market.directory.file("link"))
    try #require(mkfifo(pipe, 0o600) == 0 && symlink("evidence-0.html", link) == 0)
    for file in [pipe, link] {
      #expect(try await lender.command("prove", share.id, "to", file).error.contains("is not an evidence file"))
      #expect(try FileManager.default.attributesOfItem(atPath: file)[.type] as? FileAttributeType != .typeRegular)
    }
    var evidence = try await lender.client.call(API.evidenceDocument, query: ["id": share.id])
    #expect(evidence.summary?.claims.map(\.distributedMicros) == [proceedsMicros])
    evidence.summary?.signed.revenueMicros += 1
    let raised = try await NodeBinary.run(["verify", "-"], input: NodeJSON.text(evidence))
    #expect(raised.output.contains("the summary does not match the documents"), "\(raised)")
  }
}
