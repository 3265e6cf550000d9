import NodeAPI

/// A job finds a machine, and brings its result home.
struct JobStory: Story {
  let days: [Int] = [5, 13, 33]

  func play(day: Int, in town: Town) async throws {
    let challenge = Challenge()
    let name = "day\(day)"
    _ = try await town.withCrowd {
      try await town.laptop.type(
        "launch --yes --name \(name) --gpus H100 --", "mkdir -p outputs && \(challenge.command) > outputs/answer")
    }
    let job = try await town.laptop.ask([JobDocument].self, "jobs").first { $0.name == name }
    try challenge.check(file: "\(job?.results ?? name)/outputs/answer")
  }
}

/// A job without options ends on a Friday while its laptop is off, and its model is there on Monday.
struct WeekendStory: Story {
  let days: [Int] = [28, 31]
  let quietDays: [Int] = [29, 30]
  private let challenge: Challenge = Challenge()

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    func job() async throws -> JobDocument? {
      try await laptop.ask([JobDocument].self, "jobs").first { $0.name == "friday" }
    }
    guard day == days.first else {
      return try await retrying {
        let finished = try await job()
        try require(finished?.state == .succeeded, "the job has not succeeded: \(finished?.note ?? "")")
        try challenge.check(file: "\(finished?.results ?? "")/model.pt")
      }
    }
    // The gamer's machine may be off when the laptop returns, so the job goes to the garage.
    try await town.gamer.shutDown()
    try await laptop.type(
      "launch --yes --detach --name friday --gpus H100 --", "sleep 20; \(challenge.command) > model.pt")
    try await retrying {
      try require(try await job()?.note.contains("without your node") == true, "the job does not run unattended")
    }
    try await laptop.pullPlug()
    try await retrying {
      let sold = try await town.garage.ask([LeaseDocument].self, "leases")
      try require(sold.contains { $0.reason?.contains("work is done") == true }, "the task has not ended")
    }
  }
}

/// A service answers on three days. Its lease expires in each skipped night, so it has to find a new machine.
struct ServiceStory: Story {
  let days: [Int] = [19, 20, 21]
  private let challenge = Challenge()

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    if day == days.first {
      let server = "\(challenge.command) > answer && exec python3 -m http.server 8080"
      _ = try await town.withCrowd {
        try await laptop.type("serve --yes --name web --gpus H100 --at-most 10/day --port 8080 --", server)
      }
    }
    let request = ["curl", "--silent", "--show-error", "--fail", "--max-time", "20", "http://127.0.0.1:8000/answer"]
    try challenge.check(await retrying { try await laptop.run(request) })
    if day == days.last { try await laptop.type("service web stop") }
  }
}
