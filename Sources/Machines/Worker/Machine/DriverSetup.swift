import Market

/// What makes NVIDIA's driver usable in a lease once its files are mounted.
///
/// The toolkit does this with hooks, from outside of the container. They fail in podman 5's user namespaces, and prefer an
/// image's newer CUDA library even on a GPU that refuses it. So leases get no hooks, and set themselves up.
struct DriverSetup: Hashable, Sendable {
  struct Link: Hashable, Sendable {
    let target: String
    let path: String
  }

  /// The engine's name for the GPU without hooks; nil where the worker has no say in them.
  var device: String?
  var mounts: [ContainerPlan.Mount] = []
  var links: [Link] = []
  var libraryFolders: [String] = []

  /// The commands that the container runs before its ssh server; nil without any GPU of NVIDIA's.
  ///
  /// Whether an image's own CUDA library works depends on the GPU and on the driver's branch, so it is tried. One that
  /// fails is removed, because many images put it on their search path themselves.
  static func script(for setups: [DriverSetup]) -> String? {
    guard !setups.isEmpty else { return nil }
    let links = Set(setups.flatMap(\.links)).map { "make_link \($0.target.shellWord) \($0.path.shellWord)" }
    // The machine's ldconfig does not know where other distributions keep their libraries.
    let folders = Set(setups.flatMap(\.libraryFolders)).sorted() + ["/lib64", "/usr/lib64"]
    return """
      make_link() { mkdir -p "${2%/*}" && ln -sfn "$1" "$2"; }
      \(links.sorted().joined(separator: "\n"))
      settings=/etc/ld.so.conf.d
      mkdir -p $settings
      [ -f /etc/ld.so.conf ] || echo "include $settings/*.conf" > /etc/ld.so.conf
      printf '%s\\n' \(folders.map(\.shellWord).joined(separator: " ")) > $settings/zz-p2pnode.conf
      for folder in /usr/local/cuda*/compat; do
        [ -e "$folder/libcuda.so.1" ] || continue
        if \(ContainerFiles.startCUDA(searching: "$folder")); then
          echo "$folder" > $settings/00-p2pnode.conf
          break
        fi
        rm -f "$folder"/lib*.so*
      done
      \(ContainerFiles.tools)/ldconfig

      """
  }
}

extension DriverSetup {
  /// Reads what a description's hooks would do. Their other work concerns rights that a lease does not have, or graphics.
  init(_ description: CDIDevices.Description, device: String) {
    self.init(device: device)
    let edits = description.specification.edits(for: description.device)
    let files = edits.flatMap { $0.mounts ?? [] }.filter { $0.hostPath.hasPrefix("/") }
    mounts = files.map { ContainerPlan.Mount(source: $0.hostPath, target: $0.containerPath) }
    let arguments = edits.flatMap { $0.hooks ?? [] }.flatMap { $0.args ?? [] }
    for (option, value) in zip(arguments, arguments.dropFirst()) {
      if option == "--folder" { libraryFolders.append(value) }
      guard option == "--link", let ends = value.wholeMatch(of: /(.+)::(.+)/) else { continue }
      links.append(Link(target: String(ends.1), path: String(ends.2)))
    }
  }
}
