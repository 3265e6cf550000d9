import Testing

@Suite(
  "The dashboard in a browser",
  .enabled(if: BrowserRun.isInstalled, "needs Chromium, Playwright and zbarimg: scripts/setup --tests installs them"),
  .browserRun)
struct BrowserTests {
  @Test("scenarios in a browser", .timeLimit(.minutes(5)), arguments: Scenario.withoutContainers)
  func holds(_ scenario: Scenario) throws {
    try expectSuccess(of: scenario)
  }

  @Test(
    "a provider sells and a renter rents, opens JupyterLab, extends, stops and resumes, all in the page",
    .enabled(if: BrowserRun.hasContainers, "needs root and podman"))
  func journeys() throws {
    try expectSuccess(of: .journeys)
  }

  private func expectSuccess(of scenario: Scenario) throws {
    let run = try #require(BrowserRun.shared)
    let result = try #require(run.results[scenario.rawValue], "\(scenario.rawValue) did not run:\n\(run.trouble)")
    #expect(result.error == nil, "\(result.error ?? "")")
  }

  @Test("every scenario of the browser is listed here")
  func names() throws {
    let run = try #require(BrowserRun.shared)
    let expected = BrowserRun.hasContainers ? Scenario.allCases : Scenario.withoutContainers
    #expect(run.results.keys.sorted() == expected.map(\.rawValue).sorted(), "\(run.trouble)")
  }
}

/// The functions of `Browser/scenarios.py`, with what they check.
enum Scenario: String, CaseIterable, Sendable, CustomTestStringConvertible {
  case modules, trade, forward, change, once, keyboard, peers, leases, money, load, phone, reconnect, restart, daily,
    standing, wallet, portfolio, machines, budget, extended, notifications, jobs, crowd, journeys

  static let withoutContainers = allCases.filter { $0 != .journeys }

  var testDescription: String {
    switch self {
    case .modules: "the modules' own tests pass"
    case .trade:
      "a trade made in the page appears in the other node's page without reload, with a receipt that verifies"
    case .forward: "a window drawn on the forward curve is priced by the node and can be bid for"
    case .change: "an order's reasons are told, and amend and cancel say what they cost"
    case .once: "an answer that is lost does not place a second order"
    case .keyboard: "an offer is placed and the charts are read with the keyboard alone"
    case .peers: "a peer with another book stands out"
    case .leases: "a lease shows its cost and its ssh command, gets a template, and is ended after a confirmation"
    case .machines: "a machine is found with filters, and rented once although an answer is lost"
    case .budget: "a rental without an end needs a budget, and gets an idle limit"
    case .extended: "an extended rental is one card with one bill, and ended rentals are folded below the workspaces"
    case .notifications: "a hidden tab announces each end once, and its notification leads to Extend"
    case .jobs: "a job shows its cost and its log, and is stopped"
    case .crowd: "a thousand offers and four thousand leases are shown in pages and searched in full"
    case .journeys: "a provider's and a renter's journey work with a real worker"
    case .money: "a debt is paid by its QR code, confirmed, listed in a statement that verifies, and invoiced"
    case .standing: "an owner sets a machine up, reads why an hour has its price, and sheds load"
    case .wallet: "a wallet that is off can be set up, and one that is on withdraws after a confirmation"
    case .portfolio: "a share is offered, accepted and proven, and a lease is offered for resale"
    case .load: "ten thousand orders and a thousand changes a second are drawn once a frame"
    case .phone: "no view is wider than a phone"
    case .reconnect: "a lost connection is told and taken up where it broke"
    case .restart: "a restarted node's page goes on, and needs the new link only without the session's key"
    case .daily: "orders have details, ids lead to each other, lists are searched, and news is told"
    }
  }
}
