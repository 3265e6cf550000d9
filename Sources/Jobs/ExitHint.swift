import NodeAPI

extension JobTask.Resources {
  /// The exit status with which a shell reports a command that it cannot find.
  private static let commandNotFound: Int32 = 127

  /// What probably made a task fail, and what to do; nil when there is nothing to add to its status.
  ///
  /// - Parameter lease: the lease in which it ran, if that is known.
  package func hint(forStatus status: Int32, in lease: LeaseDocument?) -> String? {
    guard status != 0 else { return nil }
    // The status is not always 137: the killed program may have been a child of the task.
    guard status == Self.commandNotFound else { return lease?.outOfMemoryText }
    return "A command was not found in \(image ?? "the provider's default image"). Install it in `setup`, or choose an "
      + "image that has it with --image, --template or `image_id`."
  }
}
