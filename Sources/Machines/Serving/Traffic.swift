import Market
import NodeAPI

/// What a service's proxy has seen since it started.
package struct Traffic: Codable, Hashable, Sendable {
  /// What it knows of one replica.
  package struct Share: Codable, Hashable, Sendable {
    /// The ``probeProblem`` of a server that does not listen.
    package static let noConnection = "the probe cannot connect to the server"

    package let job: JobID
    package var passesProbe = false
    package var openRequests = 0
    package var requests = 0
    /// A moving average of the time until its answers begin; nil before the first.
    package var latencyMs: TimeSpan?
    /// The requests that have failed here, even if they were repeated elsewhere; nil for none.
    package var errors: Int?
    /// Why the last of those has failed.
    package var lastError: String?
    /// Why its probe fails; nil if it does not.
    package var probeProblem: String?
    /// True while it is left out of the rotation because its requests fail.
    @OmittedIfFalse package var isEjected: Bool = false

    package init(job: JobID) { self.job = job }
  }

  package var replicas: [Share] = []
  /// The requests that were accepted.
  package var requests = 0
  /// Those that got no answer, a broken one or a status of 500 or more.
  package var errors = 0
  /// How often one was repeated at another replica.
  package var retries = 0
  /// The requests that would wake a sleeping service: how many have finished, and how many are open. Nil in older files.
  package var finishedUses: Int?
  package var openUses: Int?

  package init() {}

  package func share(of job: JobID) -> Share { replicas.first { $0.job == job } ?? Share(job: job) }
}
