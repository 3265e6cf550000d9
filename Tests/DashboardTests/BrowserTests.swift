import Testing

@Suite(
  "The dashboard in a browser",
  .enabled(if: BrowserRun.isInstalled, "needs Chromium and Playwright: scripts/setup --tests installs them"),
  .browserRun)
struct BrowserTests {
  @Test("scenarios in a browser", .timeLimit(.minutes(5)), arguments: Scenario.allCases)
  func holds(_ scenario: Scenario) throws {
    let run = try #require(BrowserRun.shared)
    let result = try #require(run.results[scenario.rawValue], "\(scenario.rawValue) did not run:\n\(run.trouble)")
    #expect(result.error == nil, "\(result.error ?? "")")
  }

  @Test("every scenario of the browser is listed here")
  func names() throws {
    let run = try #require(BrowserRun.shared)
    #expect(run.results.keys.sorted() == Scenario.allCases.map(\.rawValue).sorted(), "\(run.trouble)")
  }
}

/// The functions of `Browser/scenarios.py`, with what they check.
enum Scenario: String, CaseIterable, Sendable, CustomTestStringConvertible {
  case modules, trade, forward, change, once, keyboard, peers, leases, money, load, phone, reconnect, restart, daily,
    standing, wallet, portfolio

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
    case .leases: "the line that opens a rented machine is copied, and the machine is given back after a question"
    case .money: "a debt is paid by its QR code, confirmed, listed in a statement that verifies, and invoiced"
    case .standing: "an owner sets a machine up, reads why an hour has its price, and sheds load"
    case .wallet: "a wallet that is off says how to turn it on, and one that is on withdraws after a confirmation"
    case .portfolio: "a share is offered, accepted and proven, and a lease is offered for resale"
    case .load: "ten thousand orders and a thousand changes a second are drawn once a frame"
    case .phone: "no view is wider than a phone"
    case .reconnect: "a lost connection is told and taken up where it broke"
    case .restart: "a restarted node's page goes on, and needs the new link only without the session's key"
    case .daily: "orders have details, ids lead to each other, lists are searched, and news is told"
    }
  }
}
