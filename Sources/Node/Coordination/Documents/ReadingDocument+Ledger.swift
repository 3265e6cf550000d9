import Leases
import NodeAPI

extension ReadingDocument {
  package init?(_ lease: LeaseView, claimedMicros: Int64, isOver: Bool) {
    guard let reading = lease.record.reading else { return nil }
    let agreed = lease.record.agreedReading?.reading
    self.init(
      agreedMicros: lease.sale.micros(for: agreed), claimedMicros: claimedMicros, gpuSeconds: agreed?.gpuSeconds ?? 0)
    objection =
      switch claimedMicros > 0 ? lease.objection : nil {
      case .tooMuch: "the provider is billing time when the machine was not usable, or after the lease had ended"
      case .unseen: "the provider is billing more time than this node signs for without checking the machine"
      case .noAnswer: "the machine is not responding"
      case .lockedOut: "the provider is billing time when you tried to connect and could not"
      case .overdueDownload: "the image download has stalled or taken too long"
      case nil: nil
      }
    if let pause = reading.pause, !isOver {
      pauseReason =
        switch pause.reason {
        case .credit: .credit
        case .unsigned: .unsigned
        }
      deadlineMs = pause.deadline
    }
    if let found = reading.evidence {
      source = found.source
      joules = found.joules
      loadPercent = found.loadPercent
      memoryMib = found.memoryMiB
    }
  }
}
