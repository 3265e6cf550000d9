import NodeAPI

/// Two renters' computers are replaced and their provider's disk dies, during leases that no backup knows.
struct RestoreStory: Story {
  let days: [Int] = [Rehearsal.lastDay]
  private let challenge: Challenge = Challenge()

  func play(day: Int, in town: Town) async throws {
    let chain = try await town.openWallets(on: [town.garage, town.laptop])
    defer { withExtendedLifetime(chain) {} }
    try await backUp(in: town)
    try await retrying {
      let quote = try await town.laptop.type("quote 2 h100-sxm-80g for 2h")
      try require(quote.contains("Your wallet will deposit"), "the laptop's wallet would not pay:\n\(quote)")
    }
    let thesis = try await town.laptop.type("rent H100:2 --for 2h --workspace draft --yes --detach")
    let plain = try await town.office.type("rent H100:2 --for 2h --yes --detach")

    try await replace(town.office, during: plain, in: town)
    try await town.office.type("restore --dismiss \(plain)")
    try await replace(town.laptop, during: thesis, in: town)
    try await town.laptop.type("workspace draft attach \(thesis)")
    try challenge.check(file: "\(town.laptop.data)/workspaces/draft/files/answer")

    let report = try await town.replaceDisk(of: town.garage, from: town.garage.home)
    try require(report.contains("p2pnode provide"), "the garage is not told to set its worker up:\n\(report)")
    try await retrying {
      try require(
        await town.office.type("status").contains("Its files were lost"), "the office is not told of its loss")
    }
    try await town.office.type("end \(plain)")
    try await retrying { try await town.laptop.type("workspace draft save") }
    try await challenge.findAnswer(in: thesis, from: town.laptop)
    try await town.laptop.type("workspace draft stop")
    try await checkAccounts(in: town)
  }

  private func backUp(in town: Town) async throws {
    for renter in [town.laptop, town.office] { try await renter.type("backup \(renter.home)/node.tar") }
    try town.garage.configure("backup_folder: \(town.garage.home)")
    try await town.garage.type("reload")
    try await retrying {
      try require(await town.garage.ask(StatusDocument.self, "status").backup?.timeMs != nil, "no daily backup is made")
    }
  }

  private func replace(_ renter: Computer, during lease: String, in town: Town) async throws {
    try await challenge.solve(in: lease, from: renter)
    try await renter.type("ssh \(lease)", "touch /installed")
    let report = try await town.replaceDisk(of: renter, from: "\(renter.home)/node.tar")
    try require(
      report.contains(lease.trimmingPrefix("lease-")), "the \(renter.name) is not told of its lease:\n\(report)")
    try await retrying { try await renter.type("ssh \(lease)", "ls /installed") }
  }

  private func checkAccounts(in town: Town) async throws {
    _ = try await town.office.agreedDebt(to: town.garage)
    try await retrying {
      try require(await town.laptop.agreedDebt(to: town.garage) <= 0, "the laptop's wallet does not pay")
      for computer in [town.garage, town.laptop, town.office] {
        let tasks = try await computer.ask(StatusDocument.self, "status").restore?.toDo ?? []
        try require(tasks.isEmpty, "the \(computer.name) still has to do: \(tasks)")
      }
    }
  }
}
