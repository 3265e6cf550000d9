import Jobs
import Market

/// Launching jobs, whose runners then buy and end leases by themselves.
struct JobMoves {
  let world: World

  var all: [Move] {
    [Move("launch a sweep", nil, weight: 8, play: launch), Move("stop a sweep", nil, play: stop)]
  }

  private func launch() {
    guard let renter = world.pickRunning(world.renters), !world.sweeps.contains(where: { $0.renter === renter }) else {
      return
    }
    var task = JobTask()
    task.resources[0].gpuClasses = [World.genesis.gpuClass(at: World.gpuClass).id]
    task.stepMs = world.draw(2...6) * .slot
    let limit = world.happens(oneIn: 2) ? Int(world.draw(1...2)) : nil
    let jobs = (0..<world.draw(1...6)).map { number in
      task.workMs = world.draw(1...8) * .slot
      var job = Job(id: "\(renter)-\(number)", task: task, createdMs: world.time.milliseconds + number, results: "")
      job.sweep = "\(renter)"
      job.maximumRunning = limit
      job.isQueued = true
      job.budgetMicros = world.draw(.dollar / 2...4 * .dollar)
      return job
    }
    world.did(nil, by: renter, "launches \(jobs.count) jobs")
    let sweep = Sweep(of: renter, jobs: jobs)
    world.sweeps.append(sweep)
    sweep.run()
  }

  private func stop() {
    guard let sweep = world.pick(world.sweeps.filter { !$0.isToStop }), world.happens(oneIn: 2) else { return }
    world.did(nil, by: sweep.renter, "stops its jobs")
    sweep.isToStop = true
  }
}
