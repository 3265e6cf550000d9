import Foundation
import GPUChecks
import Hardware
import Market
import Synchronization
import WorkerProtocol

/// The machine's side of the speed test. It runs in a lease's container.
public struct InsideSpeed {
  /// The program ends after so long at one step, so that a broken connection does not leave it holding the GPUs' memory.
  private static let stepSeconds: UInt32 = 10
  private static let preparationSeconds: UInt32 = 150

  /// Whether another program was using the GPUs before this one opened them.
  private let wasBusy: Bool
  private let model: String?
  private var programs: Result<[OpenCLProgram], any Error>?
  private var kernels: [SpeedKernels] = []
  private let sensor: ThrottleSensor? = ThrottleSensor()

  /// Compiles the kernels without being asked, because the renter is still checking the machine meanwhile. GPUs that
  /// are in use stay untouched until a test asks for them. So do those in exclusive mode, which that check could not open.
  private init(model: String?) async {
    let gpus = await InsideGPUs.read()
    self.model = model
    wasBusy = gpus.areInUse
    if !wasBusy, !gpus.areExclusive { programs = compile() }
  }

  private func compile() -> Result<[OpenCLProgram], any Error> {
    Result {
      let devices = try InsideView.computingDevices().filter { try model == nil || $0.name() == model }
      return try Self.together(devices) { try SpeedKernels.compile(on: $0) }
    }
  }

  /// Answers the requests on standard input.
  ///
  /// - Parameter model: OpenCL's name for the GPUs to use; nil for all.
  public static func serve(model: String?) async throws {
    alarm(preparationSeconds)
    // An earlier test may still hold the memory.
    flock(open(DiskExercise.folder, O_RDONLY | O_CLOEXEC), LOCK_EX)
    var session = await InsideSpeed(model: model)
    while let line = readLine() {
      alarm(stepSeconds)
      let answer: SpeedAnswer
      do { answer = try session.answer(WorkerJSON.decode(from: line.utf8)) } catch {
        answer = .failed(reason: "\(error)")
      }
      try FileHandle.standardOutput.write(contentsOf: WorkerJSON.line(answer))
      alarm(stepSeconds)
    }
  }

  /// Measures all GPUs at once, as a renter of all of them would.
  ///
  /// - Returns: a list of ``MeasuredGPU`` as a line.
  public static func calibrate() async throws -> [UInt8] {
    let diskRate = try DiskExercise.measure()
    let states = await InsideGPUs.read()
    let gpus = try together(InsideView.computingDevices()) { device in
      let usableMb = try states.usableMb(ofModel: device.name(), openCLBytes: device.memoryBytes())
      let program = try OpenCLProgram(SpeedKernels.source, on: device)
      var runs: [String] = []
      var speed = try SpeedTrial.measure(program, usableMb: usableMb) { runs.append($0) }
      speed[.disk] = diskRate
      return MeasuredGPU(name: try device.name(), speed: speed, runs: runs)
    }
    return try WorkerJSON.line(gpus)
  }

  private mutating func answer(_ request: SpeedRequest) throws -> SpeedAnswer {
    switch request {
    case .ping: break
    case .prepare(let work, let onlyIfIdle):
      alarm(Self.preparationSeconds)
      if onlyIfIdle, wasBusy { return .busy }
      let compiled = programs ?? compile()
      programs = compiled
      kernels = try Self.together(compiled.get()) { try SpeedKernels($0, work: work) }
    case .run(let phase, let challenges):
      guard challenges.count == kernels.count else { return .failed(reason: "\(kernels.count) GPUs are prepared") }
      var throttling: UInt32 = 0
      let items = try Self.together(Array(zip(kernels, challenges))) { gpu, challenge in
        try gpu.run(phase, challenge)
      } meanwhile: {
        throttling |= sensor?.reasons ?? 0
      }
      return .found(items: items, throttling: throttling)
    case .disk(let megabytes):
      // The renter's own programs start next.
      kernels = []
      programs = nil
      try DiskExercise.run(megabytes: megabytes)
    }
    return .done
  }

  /// Gives each GPU a thread of its own, however few processors the lease has.
  ///
  /// - Parameter meanwhile: called a few times a second until all have finished.
  private static func together<Input: Sendable, Output: Sendable>(
    _ inputs: [Input], _ work: @escaping @Sendable (Input) throws -> Output, meanwhile: () -> Void = {}
  ) throws -> [Output] {
    let results = Mutex<[Int: Result<Output, any Error>]>([:])
    let group = DispatchGroup()
    for (index, input) in inputs.enumerated() {
      group.enter()
      Thread.detachNewThread {
        let result = Result { try work(input) }
        results.withLock { $0[index] = result }
        group.leave()
      }
    }
    while group.wait(timeout: .now() + .milliseconds(250)) == .timedOut { meanwhile() }
    return try results.withLock { $0 }.sorted { $0.key < $1.key }.map { try $0.value.get() }
  }
}
