/// The instruction set of a machine's processors, by the names of container images. The order of the cases gives the
/// numbers on the wire, from 1.
public enum ProcessorArchitecture: String, Codable, CaseIterable, Sendable {
  /// None of the others, or several in one cluster.
  case other
  case amd64, arm64

  /// The one that this program was built for.
  public static var current: ProcessorArchitecture {
    #if arch(x86_64)
      .amd64
    #elseif arch(arm64)
      .arm64
    #else
      .other
    #endif
  }
}
