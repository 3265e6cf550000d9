import Files
import Foundation
import Programs
import Synchronization
import WorkerProtocol

/// The images of leases. A download belongs to the store and not to a start of a lease, so it continues through pauses
/// and restarts of the container for as long as anybody wants the image.
final class ImageStore: Sendable {
  /// A download with a login is shared only by leases that have the same login.
  private struct Source: Hashable {
    let image: String
    let login: RegistryLogin?
  }

  private struct State {
    /// The images of present and later leases.
    var wanted: [String] = []
    /// How many starts are about to give each image to a container.
    var claims: [String: Int] = [:]
    var pulls: [Source: ImagePull] = [:]
    /// When the registry last confirmed a renter's image.
    var confirmed: [String: ContinuousClock.Instant] = [:]
    /// When the background download last looked at each image.
    var prefetched: [String: ContinuousClock.Instant] = [:]
    var isPrefetching = false
    /// The provider's own images that have been seen on the machine. The worker never removes them.
    var ready: Set<String> = []
  }

  /// For so long a confirmed tag is not looked up again, which also spares the registry's rate limit.
  private static let freshness = Duration.seconds(60)
  /// How often the background download retries an image that is still missing. It does not notice a moved tag.
  private static let prefetchInterval = Duration.seconds(1800)

  let speeds: DownloadSpeeds
  private let settings: WorkerSettings
  private let engine: any ContainerEngine
  /// The images that the provider has named, which are never removed.
  private let own: [String]
  private let file: StateFile<ImageCache>
  private let cache: Mutex<ImageCache>
  private let state = Mutex(State())
  private let log: @Sendable (String) -> Void

  init(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws {
    self.settings = settings
    self.log = log
    engine = settings.containers
    own = settings.images.map(ImageName.canonical)
    file = StateFile(settings.storage + "/fetched-images.json", version: 1, onDamage: .setAside(warn: log))
    speeds = try DownloadSpeeds(in: settings.storage, log: log)
    cache = Mutex(try file.load() ?? ImageCache())
    try Program.remove(settings.storage + "/downloads")
  }

  /// The download of an image; nil when none runs.
  func download(of image: String) -> ImageDownload? {
    state.withLock { $0.pulls.values.first { $0.image == ImageName.canonical(image) } }?.progress
  }

  /// The images that the provider keeps ready and that may be published: never a renter's, and none whose name would
  /// reveal a private registry.
  func readyImages() -> [String] {
    let known = state.withLock { $0.ready }
    let ready = own.filter(ImageName.isPublic).filter { known.contains($0) || (try? engine.inspect(image: $0)) != nil }
    state.withLock { $0.ready.formUnion(ready) }
    return ready
  }

  /// Sets the images that leases need. Other downloads stop.
  ///
  /// - Parameter later: these and the provider's own are downloaded in the background, one at a time.
  func want(now: [String], later: [String]) {
    let later = later.map(ImageName.canonical)
    let next: String? = state.withLock { state in
      state.wanted = now.map(ImageName.canonical) + later
      let needed = needed(state)
      for pull in state.pulls.values where !needed.contains(pull.image) { pull.cancellation.cancel() }
      state.prefetched = state.prefetched.filter { needed.contains($0.key) && .now < $0.value + Self.prefetchInterval }
      // Leases that wait get the whole line.
      guard !state.isPrefetching, state.claims.isEmpty,
        let next = (later + own).first(where: { state.prefetched[$0] == nil })
      else { return nil }
      state.prefetched[next] = .now
      state.isPrefetching = true
      return next
    }
    guard let next else { return }
    Thread.detachNewThread {
      do {
        try self.ensure(next, login: nil, isKnown: true, Program.Cancellation())
      } catch {
        self.log("could not pre-pull the image \(next): \(error)")
      }
      self.state.withLock { $0.isPrefetching = false }
    }
  }

  private func needed(_ state: State) -> Set<String> { Set(own + state.wanted + state.claims.keys) }

  /// Keeps an image on this machine until `use` has given it to a container.
  ///
  /// - Parameters:
  ///   - isKnown: whether the lease has had the image before.
  ///   - use: gets the name under which the engine has the image.
  func fetch<Value>(
    _ name: String, login: RegistryLogin?, isKnown: Bool, _ cancellation: Program.Cancellation,
    _ use: (String) throws -> Value
  ) throws -> Value {
    let image = ImageName.canonical(name)
    state.withLock { state in
      state.claims[image, default: 0] += 1
      state.prefetched[image] = .now
    }
    defer {
      state.withLock { state in
        state.claims[image]? -= 1
        if state.claims[image] == 0 { state.claims[image] = nil }
      }
    }
    try ensure(image, login: login, isKnown: isKnown, cancellation)
    return try use(image)
  }

  /// The registry is asked about a renter's image even if the machine has it, so that no renter gets an image that only
  /// the provider may see.
  private func ensure(_ image: String, login: RegistryLogin?, isKnown: Bool, _ cancellation: Program.Cancellation)
    throws
  {
    let isOwn = own.contains(image)
    // The lock waits for a removal that began before the image was claimed.
    let isProvenPublic = cache.withLock { $0[image]?.bytes != nil }
    let isHere = try engine.inspect(image: image) != nil
    if isHere, isOwn || isKnown { return }
    guard isOwn || ImageName.isPublic(image) else { throw StorageError("its registry is not public") }
    let isFresh = state.withLock { $0.confirmed[image] }.map { .now < $0 + Self.freshness } ?? false
    if isHere, isFresh { return }
    if !isOwn, !isHere || isProvenPublic { try changeCache { $0.use(image) } }

    let pull = runningPull(
      from: Source(image: image, login: login), mayFallBack: isHere && isProvenPublic && login == nil)
    while true {
      if let result = pull.result { return try result.get() }
      guard !cancellation.isCancelled else { throw StorageError("it was stopped") }
      poll(nil, 0, 100)
    }
  }

  /// - Parameter mayFallBack: whether the copy on this machine will do if the registry fails.
  private func runningPull(from source: Source, mayFallBack: Bool) -> ImagePull {
    state.withLock { state in
      if let pull = state.pulls[source], !pull.cancellation.isCancelled { return pull }
      let pull = ImagePull(source.image, login: source.login)
      state.pulls[source] = pull
      Thread.detachNewThread {
        var result = Result<Void, StorageError>.success(())
        do {
          try self.download(pull, retries: !mayFallBack)
        } catch {
          if mayFallBack { self.log("using the local copy of the image \(source.image): \(error)") }
          if !mayFallBack { result = .failure(StorageError("\(error)")) }
        }
        self.state.withLock { if $0.pulls[source] === pull { $0.pulls[source] = nil } }
        pull.finish(result)
      }
      return pull
    }
  }

  private func download(_ pull: ImagePull, retries: Bool) throws {
    let image = pull.image
    let former = try engine.inspect(image: image)
    if former == nil { log("downloading the image \(image)") }
    let staging = "\(settings.storage)/downloads/\(UUID().uuidString)"
    try pull.run(with: engine, staging: staging, retries: retries) { self.remove(beyond: 0) > 0 }
    guard let details = try engine.inspect(image: image) else { throw StorageError("the engine has lost it") }
    if former == nil { log("the image \(image) is ready: \(details.bytes / 1_000_000) MB") }
    do { try speeds.note(bytes: pull.progress.receivedBytes, in: pull.receivingTime) } catch {
      log("the download speed was not recorded: \(error)")
    }
    guard pull.login == nil else { return try forgetThatIsPublic(image) }
    state.withLock { state in
      state.confirmed = state.confirmed.filter { .now < $0.value + Self.freshness }
      state.confirmed[image] = .now
    }
    guard cache.withLock({ $0[image] != nil }) else { return }
    try changeCache { $0.use(image, bytes: details.bytes) }
    // A tag that has moved leaves its former image without a name. It is removed once no lease holds it.
    guard let former, former.id != details.id, let left = try engine.inspect(image: former.id) else { return }
    if left.tags?.isEmpty ?? true { try changeCache { $0.use(former.id) } }
  }

  /// What a login has downloaded is given to no lease without the registry's consent, and goes with its last lease.
  private func forgetThatIsPublic(_ image: String) throws {
    state.withLock { $0.confirmed[image] = nil }
    try changeCache { cache in
      guard cache[image] != nil else { return }
      cache.remove(image)
      cache.use(image)
    }
  }

  /// Removes renters' images that no lease has, as far as they exceed their room.
  ///
  /// - Parameter keepsCache: false removes all of them.
  func trim(keepsCache: Bool = true) throws {
    remove(beyond: keepsCache ? try DiskBudget(settings).imageCacheBytes : 0)
    try engine.removeUnusedFiles()
  }

  /// - Returns: how many images were removed.
  @discardableResult
  private func remove(beyond limit: Int64) -> Int {
    var count = 0
    do {
      try changeCache { cache in
        for image in cache.surplus(limit: limit, wanted: state.withLock { needed($0) }) {
          let isRemoved = engine.removeImage(image)
          if isRemoved { count += 1 }
          // The engine refuses to remove an image that a container has.
          if try isRemoved || engine.inspect(image: image) == nil { cache.remove(image) }
        }
      }
    } catch {
      log("unused images cannot be removed: \(error)")
    }
    return count
  }

  private func changeCache(_ change: (inout ImageCache) throws -> Void) throws {
    try cache.withLock { cache in
      let former = cache
      try change(&cache)
      if cache != former { try file.save(cache) }
    }
  }
}
