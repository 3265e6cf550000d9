import Jobs
import Market
import NodeAPI
import Purchasing

/// A service as its owner has asked for it.
package struct Service: Codable, Hashable, Sendable {
  /// What one `serve` command has asked for.
  package struct Version: Codable, Hashable, Sendable {
    package let number: Int
    package private(set) var task: JobTask
    package let role: ReplicaRole
    package let probe: ReadinessProbe
    package var scaling: ScalingPolicy
    /// A hash of its variables and the state of its files; nil if it has sources whose changes cannot be seen.
    package var inputsHash: String?
    /// What a replica was expected to cost an hour.
    package var hourlyMicros: Int64 = 0
    /// The hourly price of the most expensive machine in the confirmed plan; nil in the files of earlier versions.
    package var confirmedPriceMicros: Int64?
    /// The same for the firm replicas of an interruptible task; nil without any.
    package var confirmedFirmPriceMicros: Int64?

    package init(task: JobTask, role: ReplicaRole, probe: ReadinessProbe, scaling: ScalingPolicy) {
      number = role.version
      self.task = task
      self.role = role
      self.probe = probe
      self.scaling = scaling
    }

    /// The most that a machine may cost an hour, unless the task states that. Nil while the version is being planned.
    package var priceLimitMicros: Int64? {
      let confirmedMicros = confirmedPriceMicros ?? hourlyMicros / Int64(task.machineCount)
      return confirmedMicros > 0 ? Billing.highestPrice(after: confirmedMicros) : nil
    }

    /// What a replica is expected to need of the budget before it starts.
    package var stepMicros: Int64 { Billing.micros(hourly: hourlyMicros, for: task.stepMs) }

    /// How many replicas get firm hours although the task accepts interruptible ones.
    package var firmCount: Int { task.acceptsInterruptions ? scaling.firmCount ?? 0 : 0 }

    /// The version as those replicas run it.
    package var firm: Version {
      var firm = self
      for index in task.resources.indices { firm.task.resources[index].interruptible = false }
      firm.confirmedPriceMicros = confirmedFirmPriceMicros ?? 0
      return firm
    }

    /// The task with the price limit.
    package var limitedTask: JobTask {
      var limited = task
      for index in limited.resources.indices {
        limited.resources[index].hourlyMicros = task.resources[index].hourlyMicros ?? priceLimitMicros
      }
      return limited
    }

    /// Whether the replicas of another version would do for this one.
    package func runsTheSame(as other: Version) -> Bool {
      let hasSameRole =
        role.port == other.role.port && role.region == other.role.region
        && role.maximumRoundTripMs == other.role.maximumRoundTripMs && role.sleeps == other.role.sleeps
      return inputsHash != nil && inputsHash == other.inputsHash && task == other.task && probe == other.probe
        && hasSameRole
    }
  }

  package let name: String
  package let host: String
  package let port: Int
  package var budget: ServiceBudget
  package let currency: String
  /// The name of the API token under which the replicas buy. The node holds that token to the budget.
  package var token = ""
  /// The hash of the key that clients have to send; nil if they need none.
  package var keyHash: String?
  /// Nil in the files of earlier versions.
  package var options: ProxyOptions?
  /// The oldest first.
  package var versions: [Version] = []

  package init(name: String, host: String, port: Int, budget: ServiceBudget, currency: String) {
    self.name = name
    self.host = host
    self.port = port
    self.budget = budget
    self.currency = currency
  }

  package var url: String { "http://\(host.contains(":") ? "[\(host)]" : host):\(port)" }

  package func version(_ number: Int) -> Version? { versions.first { $0.number == number } }

  /// The job for a new replica.
  package func job(_ id: JobID, of version: Version, results: String, now: Timestamp) -> Job {
    var job = Job(id: id, task: version.limitedTask, createdMs: now, results: results)
    job.replica = version.role
    job.token = token
    job.currency = currency
    job.budgetMicros = budget.yearlyMicros
    job.isQueued = true
    job.wantsNewMachine = true
    return job
  }
}
