/// How a new lease gets the disk that its provider has kept from an earlier one.
///
/// Both leases have the same renter, and the same key in their setups. The renter's node derives the key for one
/// workspace or token, because all of those rent under the same id.
public enum KeptDisk {
  /// The file in `/workspace` by which a worker says that the disk has served an earlier rental.
  public static let marker: String = ".p2pnode-kept"
  /// What the names of the files begin with that say that `/workspace` has all of a workspace's files.
  public static let restoreMarkerPrefix: String = ".p2pnode-restored-"
  /// Where a container sees `/workspace` without the image's own files.
  public static let ownFilesPath: String = "/run/p2pnode/own"
  /// The variable that has the key.
  public static let variable: String = "P2PNODE_DISK"
}

extension LeaseSetupDocument {
  /// The key of its ``KeptDisk``; nil if no later lease is to get it.
  public var diskKey: String? {
    get { environment?[KeptDisk.variable] }
    set { setVariable(KeptDisk.variable, to: newValue) }
  }

  mutating func setVariable(_ name: String, to value: String?) {
    var variables = environment ?? [:]
    variables[name] = value
    environment = variables.isEmpty ? nil : variables
  }
}
