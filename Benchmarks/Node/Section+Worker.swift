import NodeProcesses

extension Section {
  /// Measures with a running worker that has stand-in GPUs. There are no rows where no containers can run.
  ///
  /// - Parameter gpus: nil for one that really computes.
  nonisolated func measureWithWorker(
    gpus: Int?, workerOptions: [String] = [], _ options: Options, progress: Progress,
    _ body: (WorkerProcess, Laboratory) async throws -> [Row]
  ) async throws -> [Row] {
    let name = name
    if let obstacle = WorkerProcess.obstacle {
      progress("\(name): left out, since no containers can run: \(obstacle)")
      return []
    }
    let image = try await WorkerProcess.makeImage()
    let laboratory = try Laboratory(binary: options.nodeProgram, seed: options.seed) { progress("\(name): \($0)") }
    let worker =
      if let gpus {
        try WorkerProcess(
          executable: options.nodeProgram, directory: laboratory.path(""), image: image,
          gpus: WorkerProcess.standIns(gpus), options: workerOptions)
      } else {
        try PoCLDriver(in: laboratory.path("")).worker(executable: options.nodeProgram, image: image)
      }
    let rows: Result<[Row], any Error>
    do {
      try await worker.start()
      rows = .success(try await body(worker, laboratory))
    } catch {
      rows = .failure(error)
    }
    if let problem = await worker.stop() { progress(problem) }
    await laboratory.close()
    return try rows.get()
  }
}
