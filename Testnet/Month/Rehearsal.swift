import Market

/// What some members do in the course of the month.
protocol Story {
  /// The days on which it needs the market.
  var days: [Int] { get }

  /// The days on which nobody may switch a computer on.
  var quietDays: [Int] { get }

  /// Does that day's part, and throws if a user would be unhappy with the result.
  mutating func play(day: Int, in town: Town) async throws
}

extension Story {
  var quietDays: [Int] { [] }
}

/// Takes the town through the days, with its stories and with the outages that a seed draws.
struct Rehearsal {
  static let lastDay: Int = 35

  private let town: Town
  private let seed: UInt64

  init(in town: Town, seed: UInt64) {
    self.town = town
    self.seed = seed
  }

  /// - Parameter only: the name of the one story to play, without the days in between.
  func play(only: String?) async throws {
    var generator = SplitMix64(seed: seed)
    var stories: [any Story] = [
      ShareStory(), LongRentalStory(), BookingStory(), WorkspaceStory(), KeptDiskStory(), JobStory(), BidStory(),
      ServiceStory(), WeekendStory(), ForwardStory(), MarketMakerStory(),
      EndingStory(), ForgottenRentalStory(), ExtendedRentalStory(), BillingStory(), RestStory(), RestoreStory(),
    ]
    if let only { stories.removeAll { "\(type(of: $0))" != only } }
    try require(!stories.isEmpty, "there is no such story")
    let busyDays = Set(stories.flatMap(\.days))
    let quietDays = Set(stories.flatMap(\.quietDays))
    try await town.found()
    for day in 1...Self.lastDay {
      try town.clock.skip(to: town.clock.morning(of: day))
      guard !quietDays.contains(day) else { continue }
      // On other days, whatever is off stays off half of the time.
      guard busyDays.contains(day) || (only == nil && Bool.random(using: &generator)) else { continue }
      for computer in [town.server] + town.homes { try await computer.switchOn() }
      for home in town.regulars { try await home.waitUntilOnline() }
      // Nodes take a skipped night for a sleep, and notice it at their next timer.
      try await Task.sleep(for: .seconds(6))
      for home in town.regulars { try await home.waitUntilOnline() }
      try await drawGamersDay(using: &generator)
      for index in stories.indices where stories[index].days.contains(day) {
        town.tell("\(type(of: stories[index]))")
        try await stories[index].play(day: day, in: town)
      }
      try await drawNight(using: &generator)
    }
  }

  /// Its heartbeat is still fresh when the stories look for a machine.
  private func drawGamersDay(using generator: inout SplitMix64) async throws {
    switch Int.random(in: 0..<4, using: &generator) {
    case 0:
      town.tell("the gamer pulls the plug")
      try await town.gamer.pullPlug()
    case 1:
      town.tell("the gamer shuts down")
      try await town.gamer.shutDown()
    default: break
    }
  }

  private func drawNight(using generator: inout SplitMix64) async throws {
    for sleeper in [town.laptop, town.investor] where Bool.random(using: &generator) {
      town.tell("the \(sleeper.name) sleeps")
      try sleeper.sleep()
    }
    guard Int.random(in: 0..<4, using: &generator) == 0 else { return }
    town.tell("the server is down")
    try await town.server.pullPlug()
  }
}
