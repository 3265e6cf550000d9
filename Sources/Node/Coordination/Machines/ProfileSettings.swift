import Profiles

/// The settings under `profile`, checked: what the owner declares about its machines.
package struct ProfileSettings: Equatable, Sendable {
  /// The classes to which the figures apply without a worker, ascending.
  package var classes: [String] = []
  /// The declared figures, without a class.
  package var figures = MachineProfile(gpuClass: "")

  package var name: String?

  package init() {}

  /// The declared figures for a class.
  package func machine(of gpuClass: String) -> MachineProfile {
    var machine = figures
    machine.gpuClass = gpuClass
    return machine
  }
}
