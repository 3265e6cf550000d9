import Jobs
import Market
import NodeAPI
import NodeCrypto
import Running

/// What a service's folder, its jobs' folders and its proxy say at one moment.
package struct ServiceObservation: Sendable {
  package enum JobRecord: Sendable {
    case missing
    case damaged(String)
    case found(Job, isStopRequested: Bool)
  }

  /// Nil if its file cannot be read.
  package var service: Service?
  package var isStopRequested = false
  package var jobs: [JobID: JobRecord] = [:]
  package var traffic = Traffic()
  /// The id for a replica, if one is added.
  package let unusedJobID: JobID

  package init(unusedJobID: JobID) { self.unusedJobID = unusedJobID }
}

/// A replica that the proxy should probe and, unless it is draining, send requests to.
package struct ReplicaRoute: Equatable, Sendable {
  package let job: JobID
  package let probe: ReadinessProbe
  package let isDraining: Bool
}

/// What a ``ServiceCore`` learns.
package enum ServiceEvent: RunnerEvent {
  case tick
  case funds(ServiceFunds)
  case observed(ServiceObservation)
  case listening
  /// By provider, in milliseconds.
  case roundTrips([NodeID: TimeSpan])
  /// The state is on disk.
  case stored(ServiceState)
  case closed
  case failed(ServiceEffect, reason: String)
}

/// What a ``ServiceCore`` has done for it, in order.
package enum ServiceEffect: Equatable, RunnerEffect {
  case readFunds(token: String, providers: [NodeID])
  case observe(jobs: [JobID])
  case listen(Service)
  /// The terms are nil for a service that never sleeps.
  case route([ReplicaRoute], ProxyOptions, WakingTerms?)
  case measureRoundTrips(providers: [NodeID])
  case store(ServiceState)
  case launch(job: JobID, Service.Version, of: Service, createdMs: Timestamp)
  case stopJob(JobID)
  /// Marks the service as stopped. From then on, none of its jobs buys anything.
  case requestStop
  case log(String)
  /// Revokes the token unless that is nil, closes the proxy, and deletes the versions' files and secrets.
  case close(token: String?, closingMessage: String)
}
