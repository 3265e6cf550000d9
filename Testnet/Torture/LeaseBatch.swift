import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses

/// A provider with a worker and a renter, in a network of their own. One lease runs throughout. In each cycle another one
/// is bought, and a fault comes while it is being prepared; both must be usable afterwards.
struct LeaseBatch {
  let provider: Member
  let renter: Member
  let worker: WorkerProcess
  /// The command that runs a program in the nodes' network.
  let inNetwork: [String]
  private let plan: Batch.Plan
  private let executable: String

  /// Far more than anything needs on a busy machine.
  private static let timeout = Duration.seconds(120)
  private static let paymentMicros: Int64 = 2_000_000

  /// Runs a batch on its own market. Its files are removed unless something was wrong.
  static func run(_ plan: Batch.Plan, in directory: String, products: Batch.Products) async throws
    -> TortureReport.Tally
  {
    let image = try await WorkerProcess.makeImage()
    let wrapper = directory + "/p2pnode"
    let market = try TortureMarket(
      name: "lease \(plan.seed)", directory: directory, executable: wrapper, faults: products.faults)
    let network = try await makeNetwork()
    defer { network.closeInput() }
    let worker = try WorkerProcess(
      executable: products.node, directory: directory, image: image, gpus: WorkerProcess.standIns(2))
    let batch = LeaseBatch(
      provider: market.members[0], renter: market.members[1], worker: worker,
      inNetwork: ["nsenter", "--target", "\(network.identifier)", "--net"], plan: plan, executable: products.node)
    try FileManager.default.createSymbolicLink(atPath: wrapper + ".real", withDestinationPath: products.node)
    try "#!/bin/sh\nexec \(batch.inNetwork.joined(separator: " ")) \"$0.real\" \"$@\"\n".write(
      toFile: wrapper, atomically: true, encoding: .utf8)
    chmod(wrapper, 0o755)
    var tally = TortureReport.Tally()
    do { try await batch.run(into: &tally) } catch {
      tally.violations.append(error as? Violation ?? Violation(.stuck, "\(error)"))
    }
    await market.end()
    if let problem = await worker.stop() { tally.violations.append(Violation(.reserved, problem)) }
    if tally.violations.isEmpty { try? FileManager.default.removeItem(atPath: directory) }
    return tally
  }

  /// A process in a network with nothing but a loopback address, until its input ends.
  private static func makeNetwork() async throws -> ChildProcess {
    let output = Pipe()
    let process = try ChildProcess(
      executable: "/usr/bin/env",
      arguments: ["unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat"],
      environment: ProcessInfo.processInfo.environment, output: output)
    let said = String(decoding: output.fileHandleForReading.availableData, as: UTF8.self)
    guard said == "up\n" else { throw TortureError.system("unshare", path: "the network", reason: said) }
    return process
  }

  private func run(into tally: inout TortureReport.Tally) async throws {
    var generator = SplitMix64(seed: plan.seed)
    try "worker: \(worker.socket)\n".write(
      toFile: provider.directory + "/config.yaml", atomically: true, encoding: .utf8)
    provider.meet([renter])
    renter.meet([provider])
    try await startWorker()
    try await start([provider, renter])
    let long = try await buy(gpus: 1, seconds: 3000)
    try await use(long, "touch file /dev/shm/memory; sync file .")
    for number in plan.first..<plan.first + plan.cycles {
      let fault = LeaseFault.allCases[number % LeaseFault.allCases.count]
      let new = try await buy(gpus: 1, seconds: 3000)
      let payment = try await pay("CYCLE-\(number)")
      try await Task.sleep(for: .milliseconds(Int.random(in: 0...1500, using: &generator)))
      do {
        // The fault meets the confirmation wherever it is.
        async let confirming = try? provider.client.call(API.confirmPayment, payment)
        try await suffer(fault)
        _ = await confirming
        let healed = ContinuousClock.now
        // What is in memory lives as long as the container.
        try await use(long, "ls file && \(fault.stopsContainers ? "touch" : "ls") /dev/shm/memory")
        try await use(new, "test ! -e file && touch file")
        tally.slowestReturn = max(tally.slowestReturn, (.now - healed) / .seconds(1))
        try await expect("the check passes") { try await renter.client.call(API.checkLease, long).problem == nil }
        _ = try await wait("the payment is confirmed") {
          try await provider.client.call(API.confirmPayment, payment)
        }
        try await end(new, by: Bool.random(using: &generator) ? provider : renter)
      } catch { throw Violation(.stuck, "after the fault \(fault): \((error as? Violation)?.text ?? "\(error)")") }
      tally.cycles += 1
      tally.hits += 1
    }
    try await end(long, by: renter)
    try await runOut()
    try await settleAccounts(payments: Int64(plan.cycles))
    tally.receipts = try await renter.client.leases().count
  }

  /// Notes a payment that covers a lease.
  private func pay(_ reference: String) async throws -> String {
    var request = PaymentRequest()
    (request.amountMicros, request.reference) = (Self.paymentMicros, reference)
    return try await renter.client.call(API.notePayment, provider.client.call(API.status).node, body: request).id
  }

  /// Both accounts are the sum of the leases' readings and of each payment once, and nothing is only claimed.
  private func settleAccounts(payments: Int64) async throws {
    try await expect("the accounts agree") {
      let owed = try await renter.client.leases().compactMap(\.reading?.agreedMicros).reduce(0, +)
      let net = owed - payments * Self.paymentMicros
      let accounts = try await provider.client.call(API.accounts) + renter.client.call(API.accounts)
      if owed > 0, accounts.map(\.agreed.netMicros) == [net, -net], accounts.map(\.claimed.netMicros) == [0, 0] {
        return true
      }
      throw Violation(.stuck, "the balance should be \(net): \(accounts)")
    }
  }

  /// All GPUs are free for one more lease, which stops at its end though no node is there to say so.
  private func runOut() async throws {
    let last = try await buy(gpus: 2, seconds: 30)
    try await use(last, "true")
    for member in [provider, renter] { await member.kill() }
    try await expect("nothing runs past its end") { leaseProcesses().isEmpty }
    try await start([provider, renter])
    try await agree(on: last) { $0.state == .ended }
  }

  /// The processes of a lease or of all, by what the kernel says and not the engine.
  func leaseProcesses(of lease: String = "") -> [Int32] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
    return names.compactMap { Int32($0) }.filter { process in
      let mounts = (try? String(contentsOfFile: "/proc/\(process)/mounts", encoding: .utf8)) ?? ""
      return mounts.hasPrefix("overlay / ")
        && mounts.prefix { $0 != "\n" }.contains(worker.storage + "/leases/" + lease)
    }
  }

  /// The worker has the provider's clock.
  func startWorker() async throws { try await worker.start(environment: provider.machine?.environment ?? [:]) }

  func start(_ members: [Member]) async throws {
    for member in members { try member.launch() }
    for member in members {
      guard case .running = await member.waitForStart() else {
        throw Violation(.stuck, "node \(member.number) does not come back:\n\(member.logTail())")
      }
    }
  }

  /// - Returns: the new lease.
  private func buy(gpus: Int64, seconds: Int64) async throws -> String {
    let known = Set(try await renter.client.leases().map(\.id))
    var order = OrderRequest(side: .offer, gpuClasses: [OrderFlow.gpuClass], gpus: gpus, priceMicros: 2_000_000)
    order.durationMs = 7_200_000
    let offer = try await wait("the free GPUs can be offered") { try await provider.client.place(order) }
    (order.side, order.durationMs, order.withinMs) = (.bid, seconds * 1000, 7_200_000)
    _ = try await wait("the renter can bid") { try await renter.client.place(order) }
    let lease = try await wait("the trade settles") {
      try await renter.client.leases().first { !known.contains($0.id) }
    }
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    return lease.id.hex
  }

  private func use(_ lease: String, _ command: String) async throws {
    try await agree(on: lease) { $0.state == .ready }
    _ = try await wait("lease \(lease.prefix(8)) runs `\(command)`") {
      try await ChildProcess.run([executable, "ssh", "--data", renter.directory, lease, command])
    }
  }

  private func end(_ lease: String, by member: Member) async throws {
    try await expect("the lease runs") { !leaseProcesses(of: lease).isEmpty }
    _ = try await member.client.call(API.endLease, lease, body: LeaseNote(note: "done"))
    try await agree(on: lease) { $0.state == .ended && $0.isAgreed == true }
    try await expect("nothing of the lease runs") { leaseProcesses(of: lease).isEmpty }
  }

  private func agree(on lease: String, _ holds: (LeaseDocument) -> Bool) async throws {
    try await expect("both nodes say the right thing of lease \(lease.prefix(8))") {
      let (one, other) = (
        try await provider.client.call(API.lease, lease), try await renter.client.call(API.lease, lease)
      )
      if holds(one), holds(other), one.readyMs == other.readyMs, one.reason == other.reason { return true }
      throw Violation(
        .stuck, [one, other].map { "\($0.role): \($0.state) \($0.reason ?? "")" }.joined(separator: "; "))
    }
  }

  func expect(_ what: String, _ holds: () async throws -> Bool) async throws {
    _ = try await wait(what) { try await holds() ? true : nil }
  }

  private func wait<Value>(_ what: String, _ probe: () async throws -> Value?) async throws -> Value {
    if let value = await eventually(within: Self.timeout, every: .milliseconds(100), probe) { return value }
    // Once more, for its error.
    var why = ""
    do { _ = try await probe() } catch { why = ": \(error)" }
    throw Violation(.stuck, "not in time: \(what)\(why)\n\(worker.logTail)")
  }
}
