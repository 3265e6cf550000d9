import Running

/// What a ``JobCore`` learns.
package enum JobEvent: RunnerEvent {
  case tick
  case answered(JobCall, Result<JobAnswer, CallFailure>)
  case finished(MachineWork.Lane, WorkResult)
  /// The job is on disk.
  case stored(Job)
  case closed
  case failed(JobEffect, reason: String)
}

/// What a ``JobCore`` has done for it.
package enum JobEffect: RunnerEffect {
  case call(JobCall)
  case begin(MachineWork, Job)
  case cancel(MachineWork.Lane)
  case log([LogEntry])
  case store(Job)
  /// Starts the runners of the jobs at the front of the queue.
  case advanceQueue
  /// Deletes the job's secrets and its copies of the files. No runner is started for it afterwards.
  case close

  package var scheduling: Scheduling<MachineWork.Lane> {
    switch self {
    case .begin(let work, _): .background(work.lane)
    case .cancel(let lane): .cancelling(lane)
    case .call, .log, .store, .advanceQueue, .close: .inOrder
    }
  }
}

package enum LogEntry: Equatable, Sendable {
  /// A line of the job's own.
  case note(String)
  /// What the task has written.
  case output([UInt8])
}
