import Foundation
import Jobs
import Market
import NodeAPI
import Programs
import Purchasing
import SampleDocuments
import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("A task on its machine", .serialized, .timeLimit(.minutes(5)))
struct TaskScriptTests {
  /// An installer whose conda has only `info`, `init` and its shell function.
  private static let condaInstaller = """
    mkdir -p "$4/bin" "$4/etc/profile.d"
    echo 'conda() { echo "function $1"; }' > "$4/etc/profile.d/conda.sh"
    printf '%s\\n' '#!/bin/sh' "case \\$1 in info) echo $4 ;; init) echo 'PATH=$4/bin:\\$PATH' >> ~/.bashrc ;; esac" > "$4/bin/conda"
    chmod +x "$4/bin/conda"
    """

  /// It saves on SIGTERM, which takes a moment and needs its child.
  private static let training = """
    import signal, subprocess, sys, time
    loader = subprocess.Popen(["sleep", "999"])
    def save(*_):
        time.sleep(1.5)
        print("saved" if loader.poll() is None else "lost its loader")
        sys.exit(0)
    signal.signal(signal.SIGTERM, save)
    print("training", flush=True)
    time.sleep(999)
    """

  @Test("run has what setup added to .bashrc, conda, sudo and the task's variables, in the working directory")
  func bash() throws {
    let machine = try LocalMachine()
    var task = JobTask()
    task.setup = "echo 'greet() { echo hello; }' >> ~/.bashrc; conda create; echo kept > outputs/file"
    task.run =
      #"greet; bash -c 'conda activate'; sudo -E A=1 sh -c 'echo "$A $SECRET"' >&2; cat ~/sky_workdir/outputs/file; exit 3"#
    let installer = try machine.top.write(Self.condaInstaller, to: "installer")
    try machine.start(task, variables: [["SECRET", "it's $5!"], ["P2PNODE_CONDA_INSTALLER", "file://" + installer]])
    let result = try machine.follow()
    let installing = "[the image has no conda; installing Miniforge]\n"
    #expect(result.log == installing + "function create\nhello\nfunction activate\n1 it's $5!\nkept\n")
    #expect(result.phase == .ended(status: 3))
    #expect(throws: Program.Failure.self, "no secret stays in the workspace") {
      try machine.run("grep -r 'it.*5!' \(machine.places.control.shellWord) --exclude log")
    }
  }

  @Test("a failing setup ends the task, with either shell", arguments: ["/bin/bash", "/bin/sh"])
  func failing(shell: String) throws {
    let setup = "set -e\necho \"$SECRET\"\nno-such-program\necho on"
    let result = try LocalMachine(shell: shell).perform(setup: setup, run: "echo run")
    #expect(result.log.hasPrefix("it's $5!\n") && result.log.hasSuffix("not found\n"))
    #expect(result.phase == .ended(status: 127))
  }

  @Test("a task that is launched from a terminal gets one of the same width, and no input")
  func terminal() throws {
    let result = try LocalMachine().perform(run: "stty size <&1; read line || echo no input", columns: 91)
    #expect(result.log == "24 91\nno input\n" && result.phase == .ended(status: 0))
  }

  @Test("at its deadline a program can save before its children get the signal", arguments: [nil, 80])
  func deadline(columns: Int?) throws {
    let machine = try LocalMachine()
    var task = JobTask()
    task.run = "python3 -c \(Self.training.shellWord) | grep --line-buffered -v DEBUG | tee copy; echo continued"
    task.terminalColumns = columns
    try machine.start(task)
    _ = try machine.follow(until: "training")
    let result = try machine.follow(signalInSeconds: 0)
    #expect(result.phase == .interrupted && result.log == "training\nsaved\n", "\(result)")
    #expect(!machine.has(".p2pnode-done"))
  }

  @Test("a task that ignores SIGTERM is killed after its grace period")
  func stubborn() throws {
    let machine = try LocalMachine()
    var task = JobTask()
    task.run = "trap '' TERM; echo waiting; sleep 999"
    task.statedGraceMs = 1000
    try machine.start(task)
    _ = try machine.follow(until: "waiting")
    let result = try machine.follow(signalInSeconds: 0)
    #expect(result.phase == .interrupted)
    #expect(result.log.contains("killed 1s after SIGTERM"))
  }

  @Test("a task that deletes its own records keeps its status and its log")
  func cleaningUp() throws {
    let machine = try LocalMachine()
    let folders = [machine.places.control, machine.top.file("a machine/dev")].map(\.shellWord).joined(separator: " ")
    let result = try machine.perform(run: "echo before; sleep 1; rm -rf \(folders); sleep 1; echo after; kill 0")
    #expect(result.log.hasPrefix("before\nafter\n") && result.phase == .ended(status: 143), "\(result)")
  }

  @Test(
    "a machine that reaches its buckets itself reads them first and writes them last",
    .enabled(if: Program.find("rclone") != nil, "needs rclone"))
  func directBuckets() throws {
    let machine = try LocalMachine()
    try FileManager.default.createDirectory(atPath: machine.top.file("bucket"), withIntermediateDirectories: true)
    _ = try machine.top.write("rings", to: "bucket/data")
    var bucket = Bucket(
      url: "", location: machine.top.file("bucket"), route: .direct, target: "./sets", isWritable: true)
    bucket.bytes = 5
    var task = JobTask()
    task.buckets = [bucket]
    task.run = "cp ~/sets/data ~/sets/copy"
    try machine.run(machine.scripts.link([bucket], home: machine.top.file("home")))
    try machine.start(task)
    #expect(try machine.follow().phase == .ended(status: 0))
    #expect(try String(contentsOfFile: machine.top.file("bucket/copy"), encoding: .utf8) == "rings")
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

  @Test("a missing command, a lack of memory and a full disk are explained, and a success is not")
  func hints() {
    func advice(_ status: Int32, in lease: LeaseDocument? = nil, isDiskFull: Bool = false) -> String? {
      FailureAdvice(image: nil, lease: lease, isDiskFull: isDiskFull).advice(forStatus: status)
    }
    let killed = LeaseDocument.sample(.ready) { $0.outOfMemoryKills = 1 }
    #expect(advice(127)?.contains("--image") == true)
    #expect(advice(1, in: killed)?.contains("ran out of RAM") == true)
    #expect(advice(1, isDiskFull: true)?.contains("--disk") == true)
    #expect(advice(0, in: killed) == nil)
    #expect(advice(137, in: LeaseDocument.sample(.ready)) == nil)
  }

  @Test("--driver needs an offer that states one; a template leaves out only what is known not to work")
  func drivers() throws {
    var file = TaskFile(
      classes: ["V100", "H100"].map {
        .init(id: $0.lowercased(), vendor: "NVIDIA", model: $0, interface: "SXM", vramMib: 1, boardPowerWatts: 1)
      })
    file.task.run = "true"
    func resources(_ words: String...) throws -> JobTask.Resources {
      let options = try LaunchOptions.parse(words)
      var prepared = file
      if let template = try options.loadTemplate(classes: file.classes) { prepared.prepare(with: template) }
      return try options.task(from: prepared, environment: [:]).0.resources[0]
    }
    let offered = ["550.54", "570.86", nil].map {
      MachineDocument(gpus: 1, perGPU: nil, offeredDriver: $0, isProbed: false)
    }
    #expect(try offered.map(resources("--driver", "570").request.accepts) == [false, true, false])
    #expect(try offered.map(resources("--template", "pytorch").request.accepts) == [false, true, true])
    #expect(try offered.map(resources("--template", "vllm").request.accepts) == [false, false, true])
    var oldCUDA = MachineDocument(gpus: 1)
    oldCUDA.cuda = "12.2"
    let images = ["nvidia/cuda:13.0.0-base", "pytorch/pytorch:2.8.0-cuda12.8-cudnn9", "rapids:25-cu130", "python:3.13"]
    #expect(try images.map { try resources("--image", $0).request.accepts(oldCUDA) } == [false, true, false, true])
    #expect(try offered.map(resources().request.accepts) == [true, true, true])
    #expect(try resources("--template", "vllm").gpuClasses == ["h100"])
    #expect(throws: CommandFailure.self) { try resources("--template", "vllm", "--class", "v100") }
    #expect(throws: CommandFailure.self) { try resources("--driver", "newest") }
  }
}
