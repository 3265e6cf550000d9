/// Chooses the interruptible leases that make way for the firm ones of a machine.
package enum Preemption {
  /// The leases without which the others fit into `room` GPUs. The latest go first, since they have the least work to
  /// lose, and none goes that could stay.
  ///
  /// - Parameter leases: the earliest first.
  package static func victims<Lease>(among leases: [Lease], room: Int64, gpus: (Lease) -> Int64) -> [Lease] {
    var free = room
    var victims: [Lease] = []
    for lease in leases {
      if gpus(lease) <= free {
        free -= gpus(lease)
      } else {
        victims.append(lease)
      }
    }
    return victims
  }
}
