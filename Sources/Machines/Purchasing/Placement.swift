import Market
import NodeAPI

/// Which machine gets a piece of work done for the least, when time and risk count as well as the price.
///
/// Where no speed has been measured, the figures below are assumptions.
package struct Placement {
  /// How far a machine is from where the renter wants it.
  package enum Distance: Int, Sendable {
    case near, sameContinent, far

    /// Between two regions such as `EU` and `EU-FR`. Without a wish everything is near.
    package init(from wish: String?, to region: String?) {
      let (wish, region) = (wish ?? "", region ?? "")
      self = region.hasPrefix(wish) ? .near : region.hasPrefix(wish.prefix(2)) ? .sameContinent : .far
    }

    fileprivate var bytesPerMillisecond: Int64 { [20_000, 10_000, 4000][rawValue] }
    /// What the distance is worth to the renter beyond the time for its data, as a share of the price.
    fileprivate var surcharge: Double { Double(rawValue) / 10 }
  }

  /// A machine that could do the work.
  package struct Machine: Hashable, Sendable {
    /// The price of all its GPUs for an hour.
    package var hourlyMicros: Int64
    package var waitMs: TimeSpan
    /// For how long it is free from its start on.
    package var freeMs: TimeSpan
    /// How much is bought at a time.
    package var stepMs: TimeSpan
    package var distance = Distance.near
    package var hasImage = true
    /// Whether it has a kept disk with the workspace's downloads, and whether that also has the latest files.
    package var hasDownloads: Bool = false
    package var hasFiles: Bool = false
    /// What its provider states, in Mbit/s.
    package var downloadMbps: Int64?
    /// Trades and leases in which its provider has kept its word, and those in which it has not.
    package var kept = 0, broken = 0
    /// Whether ending early costs all of the hours.
    package var billsWholeWindow: Bool = false
    /// Zero for firm hours.
    package var interruptionsPerHour = 0.0

    package init(hourlyMicros: Int64, waitMs: TimeSpan, freeMs: TimeSpan, stepMs: TimeSpan) {
      self.hourlyMicros = hourlyMicros
      self.waitMs = waitMs
      self.freeMs = freeMs
      self.stepMs = stepMs
    }
  }

  /// How much is bought at a time, unless the renter says otherwise.
  package static let usualStepMs: TimeSpan = 1_800_000
  /// The size of a usual image with CUDA.
  private static let imageBytes: Int64 = 7_500_000_000
  private static let usualDownloadMbps: Int64 = 200
  /// Nobody can check a provider's figure, and few hubs send faster.
  private static let highestDownloadMbps: Int64 = 1000
  /// Plans change, so hours that cannot be given back have to be a quarter cheaper.
  private static let wholeWindowFactor: Double = 4.0 / 3.0
  /// The work that a change of machines loses.
  package static let lostMs: TimeSpan = 600_000

  private let workMs: TimeSpan
  private let dataBytes: Int64
  private let resumption: Resumption
  private let buysWholeSteps: Bool

  /// - Parameter buysWholeSteps: false for a rental, which loses the time of its preparation but buys no second step.
  package init(workMs: TimeSpan, dataBytes: Int64, resumption: Resumption = Resumption(), buysWholeSteps: Bool = true) {
    self.workMs = workMs
    self.dataBytes = dataBytes
    self.resumption = resumption
    self.buysWholeSteps = buysWholeSteps
  }

  /// The rate to expect after so many interruptions in so much rented time. Without a history it is two a day.
  package static func interruptionsPerHour(count: Int64, inMs rentedMs: TimeSpan) -> Double {
    Double(count + 1) / (Double(rentedMs) / 3_600_000 + 12)
  }

  /// What the renter's computer has to send.
  package func uploadBytes(to machine: Machine) -> Int64 { machine.hasFiles ? 0 : dataBytes }

  /// What the machine has to fetch again, apart from its image.
  package func downloadBytes(on machine: Machine) -> Int64 { machine.hasDownloads ? 0 : resumption.downloadBytes }

  /// The time for fetching the image and the downloads and for sending the data, in whole minutes.
  package func preparationMs(on machine: Machine) -> TimeSpan {
    let megabits = min(max(1, machine.downloadMbps ?? Self.usualDownloadMbps), Self.highestDownloadMbps)
    let fetchedBytes = (machine.hasImage ? 0 : Self.imageBytes) + downloadBytes(on: machine)
    let sentPerMs = resumption.bytesPerSecond.map { max(1, $0 / 1000) } ?? machine.distance.bytesPerMillisecond
    return (fetchedBytes / (megabits * 125) + uploadBytes(to: machine) / sentPerMs) / 60_000 * 60_000
  }

  /// The time that is paid for.
  package func boughtMs(on machine: Machine) -> TimeSpan {
    let neededMs = preparationMs(on: machine) + workMs
    return buysWholeSteps ? neededMs.roundedUp(to: machine.stepMs) : max(neededMs, machine.stepMs)
  }

  /// The indices of the machines, the best first. An hour of waiting counts as an hour of the cheapest machine.
  package func ranking(_ machines: [Machine]) -> [Int] {
    let waiting = Double(machines.map(\.hourlyMicros).min() ?? 0)
    let costs = machines.map { machine in
      let (preparation, bought) = (preparationMs(on: machine), boughtMs(on: machine))
      // A provider without a record is taken to fail one time in ten.
      let failures = Double(machine.broken + 1) / Double(machine.kept + machine.broken + 10)
      let interruptions = machine.interruptionsPerHour * Double(bought) / 3_600_000
      let lost =
        (failures + interruptions + (machine.freeMs < (buysWholeSteps ? bought : workMs) ? 1 : 0))
        * Double(preparation + Self.lostMs)
      let termFactor = machine.billsWholeWindow ? Self.wholeWindowFactor : 1
      let price = Double(machine.hourlyMicros) * (1 + machine.distance.surcharge) * termFactor
      return price * (Double(bought) + lost) + waiting * (Double(machine.waitMs + preparation) + lost)
    }
    return costs.indices.sorted { costs[$0] < costs[$1] }
  }
}
