import NodeAPI

/// What a renter can change after its task has failed.
package struct FailureAdvice {
  /// The exit status of a task whose image does not run, as with `docker run`.
  package static let noImageStatus: Int32 = 125
  /// The exit status of a task that has vanished, as if SIGKILL had ended it.
  package static let lostStatus: Int32 = 137
  /// The statuses with which a shell reports a command that it cannot run or find.
  private static let notExecutableStatus: Int32 = 126
  private static let notFoundStatus: Int32 = 127

  private let image: String?
  private let lease: LeaseDocument?
  private let isDiskFull: Bool

  /// - Parameter lease: the lease in which the task ran, if that is known.
  package init(image: String?, lease: LeaseDocument?, isDiskFull: Bool) {
    self.image = image
    self.lease = lease
    self.isDiskFull = isDiskFull
  }

  /// What probably made a task end with a status; nil when there is nothing to add to its own messages.
  package func advice(forStatus status: Int32) -> String? {
    switch status {
    case 0: nil
    case Self.notFoundStatus:
      "A command was not found in \(image ?? "the provider's default image"). Install it in `setup`, or choose an "
        + "image that has it with --image, --template or `image_id`."
    case Self.notExecutableStatus: "A command could not be run. If it is one of your scripts, make it executable."
    // The status is not always 137: the killed program may have been a child of the task.
    default: shortage
    }
  }

  /// Why a task may have vanished.
  package func advice(for loss: TaskLoss) -> String {
    let cause =
      loss == .killed
      ? "Look for a command such as `pkill` or `kill -1` that kills more than the task's own processes."
      : "This happens when a task signals process 1 or runs out of memory. If neither applies, "
        + "launch it again with --resume."
    return shortage ?? cause
  }

  private var shortage: String? {
    let fullDisk = "The machine's disk is full. Write less, or ask for a larger one with --disk."
    return lease?.outOfMemoryText ?? (isDiskFull ? fullDisk : nil)
  }
}
