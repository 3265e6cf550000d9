import Foundation
import Market
import NodeAPI
import NodeProcesses

/// One server, and homes behind routers that allow no direct path.
struct Town: Sendable {
  let folder: String = NSTemporaryDirectory() + "month-\(getpid())"
  let clock: TownClock
  let server: Computer
  /// A provider that is always on.
  let garage: Computer
  /// A cheaper provider that is often off.
  let gamer: Computer
  /// A renter that is always on.
  let office: Computer
  /// Renters that sleep.
  let laptop: Computer
  let investor: Computer
  /// A renter that is always on, and that nobody touches outside its own story.
  let student: Computer
  /// A provider without a worker, which also runs a market maker.
  let broker: Computer
  private let lab: NATLab
  private let image: String
  private let realStart: ContinuousClock.Instant = .now

  /// - Parameter earlier: the program of the gamer and the office, if it is another one.
  init(program: String, earlier: String?) async throws {
    image = try await WorkerProcess.makeImage()
    let folder = folder
    let clock = try TownClock(in: folder)
    let lab = try NATLab(servers: 1, homes: 7, router: .randomising)
    func computer(_ name: String, on host: NATLab.Host, running other: String? = nil) throws -> Computer {
      try Computer(name, on: host, of: lab, program: other ?? program, clock: clock, in: folder)
    }
    self.clock = clock
    self.lab = lab
    server = try computer("server", on: .server(0))
    garage = try computer("garage", on: .home(0))
    gamer = try computer("gamer", on: .home(1), running: earlier)
    office = try computer("office", on: .home(2), running: earlier)
    laptop = try computer("laptop", on: .home(3))
    investor = try computer("investor", on: .home(4))
    student = try computer("student", on: .home(5))
    broker = try computer("broker", on: .home(6))
  }

  /// The homes whose owners look at the market every morning.
  var regulars: [Computer] { [garage, gamer, office, laptop, investor] }
  var homes: [Computer] { regulars + [student, broker] }
  var serverHost: String { lab.address(of: .server(0)) }

  func found() async throws {
    try await server.type("network create town --at \(serverHost)")
    try await server.switchOn()
    for home in homes {
      try await home.type("join", "\(server.data)/network.json")
      try home.configure(
        """
        pay: {other: cash}
        invoice:
          name: \(home.name)
          address: Hafenstraße 1, 20457 Hamburg
          country: DE
          tax_id: DE000000000
          tax_percent: 19
          exchange_rates: ["\(Month(of: clock.start)) 0.9 EUR from the rehearsal"]
        """)
    }
    try garage.provide(gpus: 4, at: "0.12", image: image)
    try gamer.provide(gpus: 1, at: "0.10", image: image)
  }

  /// Starts a chain on the server, and gives computers wallets with money on it.
  func openWallets(on computers: [Computer]) async throws -> LocalChain {
    let launcher = lab.commandLine(on: .server(0), ["env"] + clock.environment.map { "\($0)=\($1)" })
    let chain = try await LocalChain(isPublic: false, host: serverHost, launcher: launcher, log: "\(folder)/chain.log")
    for computer in computers {
      try computer.configure(chain.settings("payout: '0x9999999999999999999999999999999999990001'"))
      try await computer.shutDown()
      try await computer.switchOn()
      try await computer.waitUntilOnline()
      let address = try await computer.ask(WalletDocument.self, "wallet").address ?? ""
      let request = #"{"id": 1, "method": "test_fund", "params": ["\#(address)", 50000000, "1000000000000000000"]}"#
      _ = try await server.run(["curl", "--fail", "--json", request, chain.url])
    }
    return chain
  }

  /// Throws a computer's disk away, and restores its node with the current program.
  func replaceDisk(of computer: Computer, from backup: String) async throws -> String {
    try await computer.replaceDisk(installing: server.program, image: image)
    let report = try await computer.type("restore \(backup)")
    // From here on the rehearsal runs the node and the worker, as their services would.
    try await computer.type("stop")
    try await computer.pullPlug()
    try await computer.switchOn()
    try await computer.waitUntilOnline()
    return report
  }

  func tell(_ news: String) {
    print("\((ContinuousClock.now - realStart).components.seconds) s, day \(clock.day): \(news)")
    fflush(nil)
  }

  func close() async {
    for computer in homes + [server] { await computer.remove() }
    lab.remove()
  }
}
