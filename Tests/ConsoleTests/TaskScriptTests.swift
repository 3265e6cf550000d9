import Foundation
import Jobs
import NodeAPI
import Testing

@testable import P2PNode

@Suite("A task on its machine")
struct TaskScriptTests {
  /// Runs the script with a home whose `.bashrc` begins like Debian's, and a conda that only has its shell function.
  private func perform(setup: String, run: String, shell: String) throws -> (log: String, status: String) {
    let top = try TemporaryDirectory()
    for name in ["home", "control", "conda/etc/profile.d"] {
      try FileManager.default.createDirectory(atPath: top.file(name), withIntermediateDirectories: true)
    }
    _ = try top.write("case $- in *i*) ;; *) return ;; esac\nexport SECRET=lost\ncd /\n", to: "home/.bashrc")
    _ = try top.write("#!/bin/sh\necho \(top.file("conda"))\n", to: "conda/conda", mode: 0o700)
    _ = try top.write("conda() { echo \"function $1\"; }\n", to: "conda/etc/profile.d/conda.sh")
    _ = try top.write(setup, to: "control/setup")
    _ = try top.write(run, to: "control/run")
    let script = TaskScript(
      JobTask(), control: top.file("control"), workdir: top.file("work dir"), variables: [["SECRET", "it's $5!"]])
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/setsid")
    let main = try top.write(script.text, to: "control/main")
    process.arguments = ["--wait", "sh", "-c", #"sh "$0" > "$1" 2>&1 < /dev/null"#, main, top.file("log")]
    process.environment = ["HOME": top.file("home"), "SHELL": shell, "PATH": top.file("conda") + ":/usr/bin:/bin"]
    try process.run()
    process.waitUntilExit()
    #expect(!FileManager.default.fileExists(atPath: main))
    return try (
      String(contentsOfFile: top.file("log"), encoding: .utf8),
      String(contentsOfFile: top.file("control/status"), encoding: .utf8)
    )
  }

  @Test("run has what setup added to .bashrc, conda's function and the task's variables, in the working directory")
  func bash() throws {
    let result = try perform(
      setup: "echo 'greet() { echo hello; }' >> ~/.bashrc; conda create; echo kept > outputs/file",
      run: #"greet; bash -c 'conda activate'; echo "$SECRET" >&2; cat outputs/file ~/sky_workdir/outputs/file; exit 3"#,
      shell: "/bin/bash")
    #expect(result.log == "function create\nhello\nfunction activate\nit's $5!\nkept\nkept\n")
    #expect(result.status == "3\n")
  }

  @Test("a failing setup ends the task, with either shell", arguments: ["/bin/bash", "/bin/sh"])
  func failing(shell: String) throws {
    let result = try perform(setup: "set -e\necho \"$SECRET\"\nno-such-program\necho on", run: "echo run", shell: shell)
    #expect(result.log.hasPrefix("it's $5!\n") && result.log.hasSuffix("not found\n") && result.status == "127\n")
  }

  @Test("files go to the machine's home or to /workspace, wherever the home is")
  func targets() {
    let targets = ["sky_workdir", "sky_workdir/data", "./sky_workdir/data", "./.cache/models/", ".", "/data"]
    #expect(
      targets.map { JobTask.Mount(source: "", target: $0).path(home: "/root") } == [
        "/workspace/sky_workdir", "/workspace/sky_workdir/data", "/workspace/sky_workdir/data", "/root/.cache/models/",
        "/root", "/data",
      ])
  }

  @Test("a missing command and a lack of memory are explained, and a success is not")
  func hints() {
    let resources = JobTask.Resources()
    let killed = FakeNode.lease("ready") { $0.outOfMemoryKills = 1 }
    #expect(resources.hint(forStatus: 127, in: nil)?.contains("--image") == true)
    #expect(resources.hint(forStatus: 1, in: killed)?.contains("ran out of RAM") == true)
    #expect(resources.hint(forStatus: 0, in: killed) == nil)
    #expect(resources.hint(forStatus: 137, in: FakeNode.lease("ready")) == nil)
  }

  @Test("--driver needs an offer that states one; a template leaves out only what is known not to work")
  func drivers() throws {
    var file = TaskFile(
      classes: ["V100", "H100"].map {
        .init(id: $0.lowercased(), vendor: "NVIDIA", model: $0, interface: "SXM", vramMib: 1, boardPowerWatts: 1)
      })
    file.task.run = "true"
    func resources(_ words: String...) throws -> JobTask.Resources {
      try LaunchOptions.parse(words).task(from: file, environment: [:]).0.resources[0]
    }
    let offered = ["550.54", "570.86", nil].map {
      MachineDocument(gpus: 1, perGPU: nil, offeredDriver: $0, isProbed: false)
    }
    #expect(try offered.map(resources("--driver", "570").accepts) == [false, true, false])
    #expect(try offered.map(resources("--template", "vllm").accepts) == [false, true, true])
    #expect(try offered.map(resources().accepts) == [true, true, true])
    #expect(try resources("--template", "vllm").gpuClasses == ["h100"])
    #expect(throws: JobError.self) { try resources("--template", "vllm", "--class", "v100") }
    #expect(throws: JobError.self) { try resources("--driver", "newest") }
  }
}
