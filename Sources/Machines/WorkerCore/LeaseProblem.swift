import Market
import WorkerProtocol

/// Why a worker does not take a lease.
package enum LeaseProblem: Error, Equatable, CustomStringConvertible {
  /// The lease's id is not one.
  case id(String)
  /// It is of an impossible number of GPUs.
  case gpus(Int64)
  /// Its end has passed.
  case over
  /// The renter wants to run what is not allowed.
  case setup(LeaseSetupError)

  package var description: String {
    switch self {
    case .id(let id): "the lease's id is \"\(id.prefix(80))\"; allowed: 8 to 64 digits from 0-9 and a-f"
    case .gpus(let count): "the lease is of \(count) GPUs; allowed: 1 to \(WorkerLease.mostGPUs)"
    case .over: "the lease's end has passed"
    case .setup(let error): "\(error)"
    }
  }
}

extension WorkerLease {
  /// No machine has more.
  package static let mostGPUs: Int64 = 1024

  /// Checks what the worker does not know by itself. The id becomes a part of paths and of a container's name.
  package func check(now: Timestamp) throws(LeaseProblem) {
    let digits = lease.text.utf8
    guard (8...64).contains(digits.count),
      digits.allSatisfy({ (0x30...0x39).contains($0) || (0x61...0x66).contains($0) })
    else { throw .id(lease.text) }
    guard (1...Self.mostGPUs).contains(gpus) else { throw .gpus(gpus) }
    guard endMs > now else { throw .over }
    do throws(LeaseSetupError) { try setup.check() } catch { throw .setup(error) }
  }
}
