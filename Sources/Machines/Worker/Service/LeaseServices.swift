import CLinux
import Files
import Foundation
import Programs
import SystemPackage
import WorkerCore
import WorkerProtocol

/// Serves one stream of a lease on the thread of its connection.
struct LeaseServices {
  let runner: LeaseRunner
  let held: HeldLease
  let connection: NodeConnection

  /// Serves a stream if that is possible now.
  ///
  /// - Parameter live: the container; nil while none runs.
  /// - Returns: false when the service has to wait for the container.
  func serve(_ service: WorkerStream.Service, live: LeaseRunner.Live?) -> Bool {
    switch (service, live) {
    case (.progress, _):
      connection.put(WorkerAnswer())
      var progress = runner.progress
      // An extension has the container that an earlier lease was sold, which proves nothing about its own profile.
      let hasOwnContainer = live != nil && held.id == held.lease.lease
      let container = live == nil ? nil : try? runner.folder.madeWith.load()
      if hasOwnContainer { progress.allocation = container?.allocation }
      progress.imageProblem = container?.notice
      progress.use?.add(disk: try? DiskSpace(at: runner.folder.workspace))
      progress.use?.add(gpus: gpus.compactMap { $0.found?.sample })
      connection.put(progress)
    // A renter's node signs readings only for a machine that answers, and unsigned readings pause a lease.
    case (.load, nil) where runner.progress.download != nil: serveLoad()
    case (_, nil), (.erase, _?): return false
    case (.load, _?): serveLoad()
    case (.ssh, let live?): serveShell(live)
    case (.check, let live?): serveCheck(live)
    case (.speed, _?): serveInside("--speed")
    case (.activity, _?): serveInside("--activity")
    case (.log, _?): serveLog()
    case (.done, _?): serveDone()
    }
    return true
  }

  private func serveInside(_ option: String) {
    connection.put(WorkerAnswer())
    join(runner.inside(option))
  }

  private func serveShell(_ live: LeaseRunner.Live) {
    if runner.shared.settings.isSandbox { return serveInside("--ssh") }
    guard let server = live.network.connect(to: ContainerFiles.port) else {
      return connection.put(WorkerAnswer(error: "the container's ssh server does not answer"))
    }
    defer { close(server) }
    connection.put(WorkerAnswer())
    StreamRelay.run(between: connection.descriptor, and: server)
  }

  /// Runs this program inside of the container, where it sees what the renter sees.
  private func serveCheck(_ live: LeaseRunner.Live) {
    connection.put(WorkerAnswer())
    var buffer: [UInt8] = []
    guard let line = connection.line(isLast: true, from: &buffer),
      let request = try? WorkerJSON.decode(GPUCheckRequest.self, from: line)
    else { return }
    connection.waitForReader()
    func check() throws -> [UInt8] { try runner.checkGPUs(seed: request.seed) }
    // A problem ends the lease. An engine that was killed once, or a container that is restarting, is no reason for that.
    do { connection.put(bytes: try (try? check()) ?? check()) } catch {
      guard runner.live?.process == live.process,
        runner.engine.state(of: runner.name) == .running(live.process, isPaused: false),
        live.network.has(live.process)
      else { return }
      connection.put(GPUCheckDocument(gpus: [], problem: "\(error)"))
    }
  }

  /// The lease's GPUs, as the machine last saw them.
  private var gpus: [(id: String, found: MachineGPU?)] {
    let machine = runner.shared.machine.gpus
    return held.gpus.map { gpu in (gpu.id, machine.first { $0.document.id == gpu.id }) }
  }

  private func serveLoad() {
    connection.put(WorkerAnswer())
    connection.put(
      gpus.map { id, found in
        // A stand-in computes nothing.
        return GPULoadDocument(id: id, loadPercent: found?.access == .standIn ? 0 : found?.sample?.loadPercent)
      })
  }

  /// A link is not followed, since the renter could point it at a file of the machine.
  private func serveDone() {
    connection.put(WorkerAnswer())
    connection.put(Stat(ofEntry: "\(runner.folder.workspace)/\(WorkerStream.doneMarker)") != nil)
  }

  private func serveLog() {
    connection.put(WorkerAnswer())
    connection.put((try? runner.folder.madeWith.load())?.start ?? 0)
    join(["logs", "--follow", runner.name])
  }

  /// Runs the engine with the connection as its input and output, until one of the two ends.
  private func join(_ arguments: [String]) {
    connection.waitForReader()
    let socket = connection.descriptor
    let (program, options) = runner.engine.command
    // It ends with the worker. Otherwise it would hold the stream open for ever, and the node would not ask for a new one.
    let words = ["--pdeathsig", "KILL", program] + options + arguments
    guard let setpriv = Program.find("setpriv"), let nothing = FileHandle(forWritingAtPath: "/dev/null") else { return }
    defer { try? nothing.close() }
    guard case .success(let child) = Program.spawn(setpriv, words, streams: [socket, socket, nothing.fileDescriptor])
    else { return }
    let process = linux_open_process(child)
    // Of the socket only its end is of interest, which is always reported.
    var waiting = [pollfd(fd: process, events: Int16(POLLIN), revents: 0), pollfd(fd: socket, events: 0, revents: 0)]
    while poll(&waiting, 2, -1) < 0, errno == EINTR {}
    kill(-child, SIGKILL)
    _ = ProcessExit.reap(child)
    close(process)
  }
}
