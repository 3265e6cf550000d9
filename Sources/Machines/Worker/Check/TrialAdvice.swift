import Files

/// Turns the error of a trial's step into what the owner should do.
enum TrialAdvice {
  /// CUDA's "system not ready", which a board with NVLink switches answers until its fabric runs.
  static let fabric: (words: [String], fix: String) = (
    ["error 802"],
    "install nvidia-fabricmanager in the driver's version, and run sudo systemctl enable --now nvidia-fabricmanager"
  )

  static func fix(for cause: String, at step: TrialLease.Step, settings: WorkerSettings) -> String {
    let text = cause.lowercased()
    let known = knownCauses(settings).first { $0.words.contains(where: text.contains) }
    return known?.fix ?? generalFix(for: step, settings: settings)
  }

  /// Words of error messages, in lowercase, with what repairs their cause. The first match counts.
  private static func knownCauses(_ settings: WorkerSettings) -> [(words: [String], fix: String)] {
    let generate = CDIDevices.generateCommand()
    return [
      (
        ["no space left", "no room", "disk quota"], "free some space in \(settings.storage) and for \(settings.engine)"
      ),
      (["read-only file system"], "repair the disk that holds \(settings.storage); sudo dmesg shows what went wrong"),
      (["version_mismatch", "version mismatch"], "sudo reboot"),
      (["unresolvable cdi", "libnvidia", "libcuda"], generate),
      fabric,
      (["cuinit"], "sudo nvidia-modprobe -u -c=0; \(generate). If that does not help, sudo reboot"),
      (
        ["could not select device driver"], "install NVIDIA's container toolkit, then run sudo systemctl restart docker"
      ),
      (["seccomp"], "sudo apt install --reinstall golang-github-containers-common, or use --allow namespaces"),
      (["losetup"], "sudo modprobe loop"),
      (["cgroups in hybrid mode"], "sudo apt install runc, and start the worker with --runtime runc"),
      (["netavark", "iptables"], "sudo apt install --reinstall netavark iptables; after a kernel update, sudo reboot"),
      (["nsenter", "nft"], "sudo modprobe nf_tables; after a kernel update, sudo reboot"),
      (["dropbear"], "sudo apt install --reinstall dropbear-bin"),
      (
        ["toomanyrequests", "too many requests"],
        "wait for the registry's rate limit to reset, or log in and run \(pull(settings))"
      ),
      (["wrong results"], "find the faulty GPU, and use --gpu to select only the others"),
    ]
  }

  /// How to let the leases' packets through the machine's firewall. Docker's rules and ufw's drop those of podman 5.
  static func forwarding(_ settings: WorkerSettings) -> String {
    if settings.engine == .docker { return "sudo systemctl restart docker" }
    if HostFirewall.isUFWEnabled { return "sudo ufw route allow in on podman0" }
    return "allow forwarding now and at each boot: sudo iptables -I FORWARD -i podman0 -j ACCEPT; sudo iptables -I "
      + "FORWARD -o podman0 -j ACCEPT; in nftables, accept both in each forward chain"
  }

  private static func pull(_ settings: WorkerSettings) -> String {
    "sudo \(settings.engine) pull \(settings.images[0])"
  }

  private static func generalFix(for step: TrialLease.Step, settings: WorkerSettings) -> String {
    switch step {
    case .image: "\(pull(settings)), or choose another image with --image"
    case .container, .cleanup:
      "check why sudo \(settings.engine) run --rm \(settings.images[0]) true fails; it may help to run sudo apt "
        + "install --reinstall \(settings.engine == .docker ? "docker.io" : "podman") runc"
    case .gpus:
      "\(CDIDevices.generateCommand()) for NVIDIA, or sudo apt install --reinstall rocm-opencl-runtime for AMD"
    case .ssh: "sudo apt install --reinstall dropbear-bin openssh-client"
    case .rsync: "sudo apt install --reinstall rsync"
    case .internet:
      "\(forwarding(settings)). If that is not the cause, check the machine's connection, name another server with "
        + "--dns, or sell without internet by --network none"
    }
  }
}
