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
