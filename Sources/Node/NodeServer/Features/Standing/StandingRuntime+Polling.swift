import Dispatch
import Files
import Market
import NodeAPI
import NodeFiles
import PriceFiles
import Standing

/// What a file or a command of the owner's has said. When it fails, the last answer holds.
struct PolledValue<Value: Sendable>: Sendable {
  private(set) var source: StandingSettings.Source?
  private(set) var value: Value?
  private(set) var trouble: String?
  private var bytes: [UInt8]?
  private var due = ContinuousClock.now

  /// The last answer that could be read.
  var text: String? { bytes.map { PlainText.string($0) } }

  /// Asks again if that is due: a file after 5 seconds, a command after 5 minutes.
  func polled(
    _ source: StandingSettings.Source?, in directory: DataDirectory, isForced: Bool,
    _ read: @escaping @Sendable ([UInt8], _ former: Value?) throws -> Value
  ) async -> Self {
    guard let source else { return Self() }
    guard isForced || source != self.source || due <= .now else { return self }
    return await withCheckedContinuation { continuation in
      DispatchQueue.global().async {
        var next = source == self.source ? self : Self()
        next.ask(source, in: directory, read)
        continuation.resume(returning: next)
      }
    }
  }

  private mutating func ask(
    _ source: StandingSettings.Source, in directory: DataDirectory, _ read: ([UInt8], Value?) throws -> Value
  ) {
    self.source = source
    do {
      let new: [UInt8]
      switch source {
      case .file(let path):
        due = .now + .seconds(5)
        new = try WholeFile.read(directory.resolve(path), limit: 16 << 20)
      case .command(let command):
        due = .now + .seconds(300)
        new = try OwnersCommand.output(of: command, in: directory.path)
      }
      if new != bytes { value = try read(new, value) }
      (bytes, trouble) = (new, nil)
    } catch { trouble = "\(error)" }
  }
}

extension StandingRuntime {
  typealias Polled = (curve: PolledValue<PriceCurve>, earnings: PolledValue<IdleEarnings>)

  func poll() async {
    let (asked, before) = (settings, Self.troubles((curve, earnings)))
    let answers = await polled(for: asked, isForced: false)
    guard settings == asked else { return }
    (curve, earnings) = answers
    for trouble in Self.troubles(answers) where !before.contains(trouble) {
      leases.logger.warning("could not read an input for the standing offers", metadata: ["why": "\(trouble)"])
    }
  }

  func polled(for settings: StandingSettings, isForced: Bool) async -> Polled {
    // Prices that were read with other settings must not stay in force, even if the file has not changed.
    let known = settings.priceFormat == self.settings.priceFormat ? self.curve : PolledValue()
    let curve = await known.polled(settings.curve, in: directory, isForced: isForced) { bytes, _ in
      try PriceCurve(file: bytes, format: settings.priceFormat)
    }
    let earnings = await earnings.polled(settings.earningsSource, in: directory, isForced: isForced) {
      [genesis] bytes, former in
      let text = PlainText.string(bytes)
      guard let new = IdleEarnings(text, genesis: genesis) else {
        throw InvalidValue("the output", text, allowed: IdleEarnings.allowed)
      }
      var earnings = former ?? new
      earnings.follow(new)
      return earnings
    }
    return (curve, earnings)
  }

  static func troubles(_ polled: Polled) -> [String] {
    [
      polled.curve.trouble.map { "Could not read the electricity prices: \($0)." },
      polled.earnings.trouble.map { "idle.earns_command failed: \($0)." },
    ].compactMap { $0 }
  }
}
