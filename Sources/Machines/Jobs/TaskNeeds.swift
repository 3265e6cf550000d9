import Market
import WorkerProtocol

/// What a task expects of its machine, as far as its scripts show it.
package struct TaskNeeds {
  /// Programs that need more than a container, each with the reason.
  private static let impossibleCommands: KeyValuePairs<String, String> = [
    "snap install": "snap does not run in a container",
    "docker (?:run|build|compose)": "a container cannot start other containers; name the image with `image_id` instead",
    "systemctl (?:start|restart|enable)": "a container has no systemd; start the program itself instead",
    "(?:modprobe|insmod|mount)": "a container can neither load kernel modules nor mount file systems",
    "(?:ibstat|ibv_devinfo|ib_write_bw|ib_send_bw)": "leases have no InfiniBand",
  ]

  /// Without comments.
  private let lines: [Substring]
  private let text: String

  package init(_ task: JobTask) {
    lines = "\(task.setup)\n\(task.run)".split(separator: "\n").filter { $0.prefixMatch(of: /\s*#/) == nil }
    text = lines.joined(separator: "\n")
  }

  /// Whether it calls a command.
  ///
  /// - Parameter pattern: a regular expression for the command's name.
  func runs(_ pattern: String) -> Bool { Self.matches(text, #"(?:^|[\s;&|(])"# + pattern + #"\s+\S"#) }

  /// Whether it uses conda without installing it.
  package var conda: Bool { (runs("conda") || text.contains("miniconda3/")) && !text.contains(/Mini(?:conda|forge)3-/) }

  /// Whether it installs Python's packages outside of conda.
  package var pythonPackages: Bool { (runs("pip3?") || runs("uv")) && !runs("conda") }

  /// Whether it runs Python at all.
  package var python: Bool { runs("python3?") || pythonPackages }

  /// Whether it starts Ray with SkyPilot's script.
  var rayScripts: Bool { text.contains("sky_templates/ray/") }

  /// Whether it installs Debian's packages.
  var packageLists: Bool { text.contains(/\bapt(?:-get)?\s[^\n]*\binstall\b/) }

  /// Whether it calls CUDA's compiler, or installs a package that does.
  package var cudaToolkit: Bool {
    text.contains(/\bnvcc\b|CUDA_HOME|\/usr\/local\/cuda|flash[-_]attn|deepspeed|(?:GGML|LLAMA)_CU(?:DA|BLAS)=/)
  }

  /// Whether it rules out every PyTorch before a build, by the index that it installs from or else by a version.
  func asks(for build: TorchBuild, requirements: String) -> Bool {
    let all = text + "\n" + requirements.replacing(/#.*/, with: "")
    if let index = all.firstMatch(of: /[\/+= ]cu(1[0-9])[0-9]/) { return UInt32(index.1) == build.needs.cuda.major }
    let pins = all.matches(of: /(?:^|[\s"'])torch\s*[=>~]=\s*([0-9]+\.[0-9]+)/)
    return pins.compactMap { DriverVersion(String($0.1)) }.contains { $0 >= build.since }
  }

  /// A line that cannot work on any provider's machine, and why. One that is indented or has a fallback may never run.
  package var impossibleLine: (line: String, reason: String)? {
    for line in lines where !line.contains("||") {
      let command = Self.impossibleCommands.first {
        Self.matches(String(line), #"^(?:sudo\s+)?"# + $0.key + #"(?:\s|$)"#)
      }
      if let command { return (String(line), command.value) }
    }
    return nil
  }

  private static func matches(_ text: String, _ pattern: String) -> Bool {
    guard let expression = try? Regex(pattern) else { preconditionFailure("\(pattern) is not a regular expression") }
    return text.contains(expression)
  }
}
