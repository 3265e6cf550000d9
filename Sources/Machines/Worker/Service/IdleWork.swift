import Foundation
import Programs
import Synchronization

/// Runs the owner's idle work, once for each GPU.
///
/// The work is among the worker's options, not the node's: it runs as root, and the node talks to strangers. It has a
/// namespace of processes of its own, so nothing that it starts outlives it and keeps the GPU's memory.
final class IdleWork: Sendable {
  private struct State {
    /// The GPUs that the work has not left, each with the pipe whose end stops it; nil once that is closed.
    var running: [String: Pipe?] = [:]
    var failures: [String: (reason: String, time: ContinuousClock.Instant)] = [:]
  }

  /// How long work that has ended by itself waits before it starts again.
  private static let pause = Duration.seconds(30)

  /// Runs its arguments until its input ends, which a killed worker's does too. They get two seconds to save their state.
  /// As the first process of a namespace it signals all in there.
  private static let guardian = """
    exec 3<&0
    "$@" < /dev/null 3<&- &
    work=$!
    if [ $$ = 1 ]; then whom=-1; else whom=$work; fi
    { read -r _ <&3; kill -s TERM -- $whom; sleep 2; kill -s KILL -- $whom; } 2> /dev/null &
    wait $work
    """

  private let settings: WorkerSettings
  private let log: @Sendable (String) -> Void
  private let state = Mutex(State())

  init(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) {
    self.settings = settings
    self.log = log
  }

  /// Held by all work for as long as it runs.
  private var lock: String { settings.storage + "/idle.lock" }
  private var label: String { "p2pnode.idle=\(settings.storage)" }

  func isMeant(for gpu: String) -> Bool {
    settings.idleCommand ?? settings.idleImage != nil && (settings.idleGPUs.isEmpty || settings.idleGPUs.contains(gpu))
  }

  func runs(on gpu: String) -> Bool { state.withLock { $0.running.keys.contains(gpu) } }

  /// Why the work has ended by itself a short while ago.
  func problem(on gpu: String) -> String? {
    state.withLock { $0.failures[gpu] }.flatMap { .now < $0.time + Self.pause * 2 ? $0.reason : nil }
  }

  /// Returns when nothing is left of an earlier worker's idle work.
  func clear() throws {
    guard access(lock, F_OK) == 0 else { return }
    try Program.run("flock", [lock, "true"])
    // An engine that does not answer must not keep the worker from starting and saying so.
    do { try removeContainers([label]) } catch { log("idle work from an earlier run may still be running: \(error)") }
  }

  /// Starts the work on these GPUs, and tells it to leave all others.
  func keep(on gpus: [MachineGPU]) {
    state.withLock { state in
      for case (let id, let pipe?) in state.running where !gpus.contains(where: { $0.id == id }) {
        try? pipe.fileHandleForWriting.close()
        state.running[id] = .some(nil)
      }
      for gpu in gpus {
        let id = gpu.id
        guard isMeant(for: id), !state.running.keys.contains(id),
          state.failures[id].map({ .now > $0.time + Self.pause }) ?? true
        else { continue }
        let pipe = Pipe()
        state.running[id] = pipe
        Thread.detachNewThread { self.run(on: gpu, until: pipe) }
      }
    }
  }

  private func run(on gpu: MachineGPU, until pipe: Pipe) {
    let id = gpu.id
    log("idle work started on \(id)")
    let outcome: String
    let streams = [pipe.fileHandleForReading.fileDescriptor, STDERR_FILENO, STDERR_FILENO]
    switch Program.spawn("/usr/bin/env", arguments(for: gpu), streams: streams) {
    case .failure(let error): outcome = "failed to start: \(error.localizedDescription)"
    case .success(let child):
      // It is collected only after its group is killed, so that the id cannot be another's by then.
      var info = siginfo_t()
      while waitid(P_PID, id_t(child), &info, WEXITED | WNOWAIT) < 0, errno == EINTR {}
      kill(-child, SIGKILL)
      outcome = ProcessExit.reap(child).map { "exited with \($0)" } ?? "exited"
    }
    while settings.idleImage != nil, (try? removeContainers([label, "p2pnode.gpu=\(id)"])) == nil { poll(nil, 0, 1000) }
    let wasWanted = state.withLock { state in
      guard case .some(.some) = state.running.removeValue(forKey: id) else { return false }
      state.failures[id] = (outcome, .now)
      return true
    }
    log(wasWanted ? "idle work on \(id) \(outcome)" : "idle work stopped on \(id)")
  }

  private func arguments(for gpu: MachineGPU) -> [String] {
    let id = gpu.id
    let locked = ["P2PNODE_GPU=\(id)", "flock", "--shared", "--close", lock]
    let guarded = ["sh", "-c", Self.guardian, "idle-work", "sh", "-c"]
    guard let image = settings.idleImage else {
      let name = id.hasPrefix("0x") ? "ROCR_VISIBLE_DEVICES=GPU-\(id.dropFirst(2))" : "CUDA_VISIBLE_DEVICES=\(id)"
      // As a slave of the machine's mounts it does not hold on to the disks of leases.
      let apart = ["unshare", "--pid", "--kill-child", "--mount-proc", "--propagation", "slave"]
      return [name] + locked + apart + guarded + [settings.idleCommand ?? ""]
    }
    let (program, options) = settings.containers.command
    let run =
      [
        "run", "--label", label, "--label", "p2pnode.gpu=\(id)", "--env", "P2PNODE_GPU", "--log-driver", "none",
        "--network", settings.network,
      ] + ProcessLimits.options
    let engine = [#"exec "$0" "$@" "# + (settings.idleCommand ?? ""), program]
    return [locked, guarded, engine, options, run, ContainerPlan.options(for: [gpu]), [image]].flatMap { $0 }
  }

  private func removeContainers(_ labels: [String]) throws {
    let found = try settings.containers.containers(matching: labels.map { "label=\($0)" })
    for name in found { try settings.containers.remove(name) }
  }
}
