import CommandSupport
import Foundation
import Jobs
import NodeCrypto
import NodeFiles
import Programs
import TaskFiles

/// Finds what a task reads from elsewhere before anything is bought: its repository and its buckets.
struct TaskSources {
  /// The folder in the results with the storage that names no cloud.
  private static let localStorage = "storage"

  /// The task's variables.
  let variables: [String: String]
  /// The folder for checkouts.
  var cache = UserHome.cache
  /// Whether the machine reaches the buckets itself.
  let isDirect: Bool
  /// Whether a source that cannot be reached is only a warning.
  let isDryRun: Bool
  private(set) var warnings: [String] = []

  /// Adds a file's repository and buckets to its task.
  mutating func add(from file: TaskFile, to task: inout JobTask) async throws {
    if let repository = file.repository, let folder = try await reaching({ try await $0.checkOut(repository) }) {
      task.mounts.insert(JobTask.Mount(source: folder, target: JobTask.workdir), at: 0)
      // SkyPilot clones on the machine, and build tools ask git for the version.
      task.mounts.insert(JobTask.Mount(source: folder + "/.git", target: JobTask.workdir + "/.git"), at: 1)
    }
    var buckets: [Bucket] = []
    for storage in file.storages {
      if let bucket = try await reaching({ try await $0.bucket(for: storage) }) { buckets.append(bucket) }
    }
    task.buckets = buckets.isEmpty ? nil : buckets
  }

  private mutating func reaching<Value>(_ body: (TaskSources) async throws -> Value) async throws -> Value? {
    do { return try await body(self) } catch let error as CommandFailure where isDryRun {
      warnings.append("The launch would fail: \(error)")
      return nil
    }
  }

  // MARK: Repositories

  /// The clone is made here, so that the renter's git credentials stay here.
  ///
  /// - Returns: the folder with its files.
  private func checkOut(_ repository: TaskFile.Repository) async throws -> String {
    let url = repository.url.filled(with: variables)
    let reference = repository.reference?.filled(with: variables) ?? "HEAD"
    let name: Digest = Blake2b.hash(Array("\(url)\n\(reference)".utf8))
    let folder = "\(cache)/repositories/\(name.short(16))"
    let git = ["env", "GIT_TERMINAL_PROMPT=0", "GIT_ALLOW_PROTOCOL=file:git:http:https:ssh", "git"]
    do {
      _ = try await BackgroundProgram.run(git + ["init", "--quiet", "--template=", folder])
      _ = try await BackgroundProgram.run(
        git + ["-C", folder, "fetch", "--quiet", "--depth", "1", "--", url, reference])
      _ = try await BackgroundProgram.run(
        git + ["-C", folder, "checkout", "--quiet", "--force", "-B", "main", "FETCH_HEAD"])
      // This file has the URL, which the provider need not know.
      unlink(folder + "/.git/FETCH_HEAD")
    } catch {
      let message = error.errorOutput.split(whereSeparator: \.isNewline).first.map(String.init) ?? error.reason
      throw CommandFailure("\(reference) of \(url) cannot be checked out: \(message)")
    }
    return LocalFiles.realPath(folder) ?? folder
  }

  // MARK: Buckets

  private func bucket(for storage: TaskFile.Storage) async throws -> Bucket {
    let target = JobTask.Mount.target(from: storage.target.filled(with: variables))
    switch storage.place {
    case .named(let name): return try localFolder(named: name.filled(with: variables), at: target)
    case .url(let url): return try await bucket(at: url.filled(with: variables), target, isWritable: storage.isWritable)
    }
  }

  private func localFolder(named name: String, at target: String) throws -> Bucket {
    guard name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]*/) != nil else {
      throw CommandFailure("the storage name", is: name, allowed: "letters, digits, dots, hyphens and underscores")
    }
    let path = "\(JobFolder.results)/\(Self.localStorage)/\(name)"
    let folder = "\(FileManager.default.currentDirectoryPath)/\(path)"
    var bucket = Bucket(url: path, location: folder, route: .localFolder, target: target, isWritable: true)
    let names = (try? FileManager.default.subpathsOfDirectory(atPath: folder)) ?? []
    bucket.bytes = names.compactMap { LocalFiles.status("\(folder)/\($0)")?.bytes }.reduce(0, +)
    return bucket
  }

  private func bucket(at url: String, _ target: String, isWritable: Bool) async throws -> Bucket {
    guard let address = BucketAddress(url) else {
      throw CommandFailure(
        "a bucket", is: url, allowed: "a URL such as s3://name/path or gs://name; download other URLs in setup")
    }
    let own = address.location(
      remotes: await Rclone.remotes(), environment: ProcessInfo.processInfo.environment,
      hasAWSFile: LocalFiles.status("\(UserHome.path)/.aws/credentials") != nil)
    guard let own else {
      throw CommandFailure("\(url) needs an rclone remote named \(address.scheme); create it with: rclone config")
    }
    guard let location = isDirect ? address.location(remotes: [], environment: variables, hasAWSFile: false) : own
    else {
      throw CommandFailure("--direct-buckets works with s3:// and gs://, and not with \(url)")
    }

    var size: (bytes: Int64, count: Int64, isFile: Bool) = (0, 0, false)
    do { size = try await Rclone.measure(own) } catch .notFound where isWritable {
      // The first launch creates it.
    } catch {
      throw CommandFailure("\(url) cannot be read: \(error). Check its name and your credentials.")
    }
    guard size.count > 0 || isWritable else { throw CommandFailure("\(url) is empty or does not exist") }
    var bucket = Bucket(
      url: url, location: location, route: isDirect ? .direct : .throughRenter, target: target,
      isWritable: isWritable && !size.isFile)
    bucket.bytes = size.bytes
    bucket.isFile = size.isFile
    if !isDirect { try checkRoom(for: bucket) }
    return bucket
  }

  private func checkRoom(for bucket: Bucket) throws {
    guard LocalFiles.status(bucket.localCopy) == nil else { return }
    try FileManager.default.createDirectory(atPath: UserHome.cache, withIntermediateDirectories: true)
    let attributes = try FileManager.default.attributesOfFileSystem(forPath: UserHome.cache)
    guard let freeBytes = attributes[.systemFreeSize] as? Int64, bucket.bytes > freeBytes else { return }
    throw CommandFailure(
      "\(bucket.url) contains \(ByteText.format(bucket.bytes)), but \(UserHome.cache) only has room for "
        + "\(ByteText.format(freeBytes)). Use --direct-buckets to let the machine download it directly.")
  }
}
