import Foundation
import Programs
import WorkerCore
import WorkerProtocol

/// The programs that can run containers.
public enum EngineKind: String, CaseIterable, Codable, Sendable {
  case podman, docker

  /// Podman, unless it is missing or too old and docker is installed.
  public static var installed: EngineKind { !hasUsablePodman && Program.find("docker") != nil ? .docker : .podman }

  /// The engine to set up: podman for its user namespaces, unless apt offers only an old one, as on Ubuntu 22.04.
  public static var installable: EngineKind {
    if hasUsablePodman { return .podman }
    guard let offered = ProgramVersion(ofPackage: "podman") else { return installed }
    return offered < Podman.minimumVersion ? .docker : .podman
  }

  private static var hasUsablePodman: Bool { ProgramVersion(of: "podman").map { $0 >= Podman.minimumVersion } ?? false }

  /// The engine for a worker's storage, with an OCI runtime or the engine's own choice.
  func engine(runtime: String?, storage: String) -> any ContainerEngine {
    switch self {
    case .podman: Podman(runtime: runtime, storage: storage)
    case .docker: Docker(runtime: runtime, storage: storage)
    }
  }
}

/// What an engine says about a container.
enum ContainerState: Equatable {
  case running(pid_t, isPaused: Bool)
  /// It does not exist, or has no process.
  case gone
  /// The engine did not answer. The container may well be running.
  case unknown(String)
}

/// A command that downloads an image, and the folders in which its progress shows.
struct PullCommand {
  var words: [String]
  /// Where the layers are while they arrive.
  var stagingFolders: [String]
  /// Where the engine keeps its images.
  var imageFolder: String
}

/// An engine, driven by its command line. What both engines do alike is in the extension.
protocol ContainerEngine: Sendable {
  /// The program, and the options before each of its commands.
  var command: (program: String, options: [String]) { get }

  /// The OCI runtime that it uses unless the owner names one.
  var defaultRuntime: String { get }

  /// Which files of the Container Device Interface it reads.
  func cdiSupport() throws -> CDISupport

  /// The command that fetches an image from its registry without the provider's passwords, which are not for renters.
  ///
  /// - Parameter staging: an empty folder that is removed afterwards.
  ///
  /// - Parameter login: the only one that the download may use.
  func pullCommand(for image: String, login: RegistryLogin?, staging: String) throws -> PullCommand

  /// The folder with the files of the image that a container holds.
  func files(heldBy holder: String, _ cancellation: Program.Cancellation) throws -> String

  /// Removes what ``files(heldBy:_:)`` has made for images that are gone.
  func removeUnusedFiles() throws

  /// Starts a container. This cannot be cancelled: an engine that is killed halfway leaves things behind.
  ///
  /// - Parameter secure: gets a process in the container's network before anything of the image runs.
  func start(_ plan: ContainerPlan, secure: (pid_t) throws -> Void) throws

  /// Puts the machine's firewall rules for a running container back in place.
  func restoreNetwork(of name: String) throws

  /// Kills all that runs in a container, and removes it if it is there.
  func remove(_ name: String) throws
}

extension ContainerEngine {
  @discardableResult
  func run(
    _ arguments: [String], within limit: Duration = .seconds(120), _ cancellation: Program.Cancellation? = nil,
    unless problem: (() -> String?)? = nil
  ) throws(Program.Failure) -> String {
    try Program.run(
      command.program, command.options + arguments, within: limit, cancellation: cancellation, unless: problem
    ).trimmingCharacters(in: .whitespacesAndNewlines)
  }

  func state(of name: String) -> ContainerState {
    do throws(Program.Failure) {
      let answer = try run(["container", "inspect", "--format", "{{.State.Pid}} {{.State.Paused}}", name])
      let words = answer.split(separator: " ")
      guard words.count == 2, let process = pid_t(words[0]) else {
        return .unknown("\(command.program) describes the container as \"\(answer.prefix(80))\"")
      }
      return process > 0 ? .running(process, isPaused: words[1] == "true") : .gone
    } catch {
      // `inspect` fails alike for a missing container and a broken engine. Only a list without the name proves it gone.
      let names = try? containers(matching: ["name=\(name)"])
      return names?.contains(name) == false ? .gone : .unknown(error.description)
    }
  }

  /// The first process of a container that has just been started.
  func process(of name: String) throws -> pid_t {
    switch state(of: name) {
    case .running(let process, _): return process
    case .gone: throw StorageError("the container has ended at its start\(lastOutput(of: name))")
    case .unknown(let reason): throw StartFailure.engineUnavailable(reason)
    }
  }

  /// The names of all containers, running or not, that pass the filters.
  func containers(matching filters: [String]) throws(Program.Failure) -> [String] {
    let arguments = ["ps", "--all", "--format", "{{.Names}}"] + filters.flatMap { ["--filter", $0] }
    return try run(arguments).split(separator: "\n").map(String.init)
  }

  /// The leases with containers that belong to a worker's storage.
  func leases(of storage: String) throws(Program.Failure) -> [WorkerLeaseID] {
    let names = try containers(matching: ["label=\(ContainerPlan.storageLabel)=\(storage)"])
    return names.map { WorkerLeaseID(String($0.dropFirst(ContainerPlan.name(of: "").count))) }
  }

  /// An image of this machine; nil when the engine answers and does not have it.
  func inspect(image: String) throws -> ImageDetails? {
    let answer: String
    do {
      answer = try run(["image", "inspect", image])
    } catch {
      try run(["image", "ls", "--quiet"])
      return nil
    }
    return try JSONDecoder().decode([ImageDetails].self, from: Data(answer.utf8)).first
  }

  /// Removes an image; false when that fails, as it does while a container has the image.
  func removeImage(_ image: String) -> Bool { (try? run(["image", "rm", image])) != nil }

  /// Lets a container that never runs hold an image, so that nobody removes it.
  ///
  /// - Parameter ids: the range to which the image's files should belong.
  func hold(_ image: String, as name: String, ids: IDRange?) throws(Program.Failure) {
    let options = ["--name", name, "--network", "none", "--pull", "never"] + (ids?.podmanOptions ?? [])
    do { try run(["create"] + options + [image, "true"]) } catch {
      guard try containers(matching: ["name=\(name)"]).contains(name) else { throw error }
    }
  }

  /// The image that a container holds. A tag may have moved to another image since.
  func image(heldBy holder: String) throws -> ImageDetails {
    let id = try run(["container", "inspect", "--format", "{{.Image}}", holder])
    guard let image = try inspect(image: id) else { throw StorageError("the image \(id) is gone") }
    return image
  }

  /// The last line that a container has written, as the end of an error message.
  func lastOutput(of name: String) -> String {
    let log = (try? run(["logs", "--tail", "3", name])) ?? ""
    return log.split(separator: "\n").last.map { ": \($0.prefix(300))" } ?? ""
  }
}
