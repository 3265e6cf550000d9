import Market
import Settlement

/// What a provider does about a renter's image: it fetches it ahead, and limits how long it waits for it unpaid.
///
/// Money runs from the renter's check, which needs a container. An image that never finishes would therefore hold the
/// GPUs for free. So once the free wait is over, the lease starts with the provider's own image, and changes to the
/// renter's after the check. The download continues, and the lease is not ended.
extension Lease {
  /// How far the worker is with the renter's image. A restart forgets it.
  struct ImageState: Hashable {
    /// When the worker was first given an image of the renter's.
    var requestedAt: Timestamp?
    /// Whether the worker was given another image and has not reported a container with it yet.
    var isPending = false
    /// Whether the provider's own image runs until the renter's check.
    var isPostponed = false
    var nextReport = NextReport.reliable
  }

  /// The worker's reports do not name the setup, so one that crosses a change of image may be about the former image.
  /// The worker is then asked again, and answers as soon as the latest setup runs.
  enum NextReport: Hashable {
    case reliable, ambiguous, toBeRequested
  }

  /// The renter's image; nil for the provider's own.
  private var rentersImage: String? {
    guard let image = record.setup?.setup.image, !image.isEmpty else { return nil }
    return image
  }

  /// Until when the provider waits for the renter's image without being paid; nil when it does not wait.
  func freeDownloadEnd(_ rules: LeaseRules) -> Timestamp? {
    guard let requestedAt = imageState.requestedAt, !record.isAccepted else { return nil }
    return max(sale.terms.start, requestedAt) + unpaidWaitMilliseconds(rules)
  }

  /// The setup that the worker should run now; nil until the renter has sent one.
  mutating func setupToRun(_ rules: LeaseRules, now: Timestamp) -> Setup? {
    guard var wanted = record.setup?.setup else { return nil }
    guard !record.isAccepted else { return wanted }
    if let image = rentersImage, !runs(image), let end = freeDownloadEnd(rules), end <= now {
      imageState.isPostponed = true
    }
    guard imageState.isPostponed else {
      if holdsBackCommand { wanted.command = "" }
      return wanted
    }
    return Setup(
      trade: sale.trade, revision: wanted.revision, keys: wanted.keys, continues: wanted.continues, group: wanted.group)
  }

  /// Notes the image of a setup that the worker is about to be given.
  mutating func noteImage(of setup: Setup, now: Timestamp) {
    if imageState.nextReport == .toBeRequested { imageState.nextReport = .reliable }
    guard setup.image != givenSetup?.image ?? "" else { return }
    let awaitsReport = givenSetup != nil && (!work.isRunning || imageState.isPending)
    if awaitsReport, !setup.image.isEmpty, !record.isAccepted { imageState.nextReport = .ambiguous }
    imageState.isPending = true
    imageState.requestedAt = imageState.requestedAt ?? now
  }

  private func runs(_ image: String) -> Bool { work.isRunning && !imageState.isPending && givenSetup?.image == image }

  /// From when on the image is fetched; nil when there is none to fetch.
  func prefetchTime(_ rules: LeaseRules) -> Timestamp? {
    guard own == .provider, rentersImage != nil else { return nil }
    return sale.terms.start - rules.prefetchMilliseconds
  }

  /// The image that the worker should fetch in the background. A booking that is about to lapse gets no bandwidth.
  func imageToPrefetch(_ rules: LeaseRules, now: Timestamp) -> String? {
    guard let image = rentersImage, !runs(image), let time = prefetchTime(rules) else { return nil }
    guard time <= now, now < sale.terms.end, !record.hasEnd else { return nil }
    return isAdmitted(rules, now: now) && coverDeadline == nil ? image : nil
  }
}
