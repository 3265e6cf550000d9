import Foundation
import Jobs
import Market
import NodeAPI
import Purchasing
import Testing
import WorkerProtocol

@testable import ClientFixtures
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("What a SkyPilot task expects")
struct TaskNeedsTests {
  private func task(_ setup: String, image: String? = nil, requirements: String = "") -> JobTask {
    var task = JobTask()
    task.setup = setup
    task.resources[0].gpuClasses = ["h100-sxm-80g"]
    task.resources[0].image = image
    _ = task.provideAsSkyPilot(
      among: FakeNode.network.gpuClasses, software: SoftwareTable(), requirements: requirements)
    return task
  }

  @Test("a task without an image gets the CUDA toolkit, Python and uv if it uses them")
  func provided() {
    let compiling = task("pip install flash-attn")
    #expect(compiling.resources[0].template == .cuda && TaskTools(compiling).names == ["Python 3.10"])
    #expect(task("# nvcc is not needed\npip install numpy").resources[0].image == nil)
    #expect(TaskTools(task("conda create -n a\npip install b")).names == ["conda"])

    let own = task("uv sync || curl https://astral.sh/uv/0.1/install.sh | sh; nvcc a.cu", image: "own")
    #expect(own.resources[0].image == "own" && TaskTools(own).names == ["uv"])
  }

  @Test(
    "the toolkit is that of the PyTorch which the task asks for",
    arguments: [
      ("torch", "", "12.8"), ("torch==2.6.0", "", "12.8"), ("'torch>=2.12'", "", "13.2"),
      ("-r requirements.txt", "numpy\r\ntorch == 2.14.1\r\n", "13.2"), ("x", "# torch==2.14", "12.8"),
      ("torch==2.12.0+cu126", "", "12.8"), ("torch --torch-backend=cu130", "", "13.2"),
    ])
  func toolkit(packages: String, requirements: String, cuda: String) {
    let compiling = task("pip install flash-attn \(packages)", requirements: requirements)
    #expect(compiling.resources[0].image?.contains("cuda:\(cuda)") == true)
  }

  @Test("a plan says beforehand what installing PyTorch will do")
  func torchWarning() {
    func warning(driver: String, fits: Bool?, gpuClass: String = "rtx-4090-24g") -> String {
      var machine = MachineDocument(gpus: 1)
      machine.driver = driver
      machine.fitsPackages = fits == true
      return task("").resources[0].request.softwareWarnings(on: machine, gpuClass: gpuClass).joined()
    }
    #expect(warning(driver: "580.65", fits: nil) == "")
    #expect(warning(driver: "550.54", fits: true).contains("install one for CUDA 12.8"))
    #expect(warning(driver: "550.54", fits: nil).contains("Install 'torch<2.11' instead"))
    #expect(warning(driver: "580.65", fits: nil, gpuClass: "v100-sxm-16g").contains("does not work"))
    #expect(warning(driver: "470.82", fits: true).hasPrefix("A plain"))
  }

  @Test("an image for x86 is not planned on an ARM machine, where other plans get a warning")
  func processors() {
    var machine = MachineDocument(gpus: 1)
    let pytorch = task("", image: SoftwareTable().pytorch.name).resources[0].request
    #expect(pytorch.accepts(machine))
    machine.architecture = .arm64
    let plain = task("").resources[0].request
    #expect(!pytorch.accepts(machine) && plain.accepts(machine))
    #expect(plain.softwareWarnings(on: machine, gpuClass: "h100-sxm-80g").joined().contains("ARM"))
  }

  @Test("what no container can do is found, unless the task may skip it")
  func impossible() {
    let scripts = [
      "sudo snap install go", "docker run a", "ibstat", "ibstat || true", "if a; then\n  docker run b\nfi",
    ]
    #expect(scripts.map { TaskNeeds(task($0)).impossibleLine != nil } == [true, true, true, false, false])
  }

  @Test("package lists are updated before a task installs a package")
  func packageLists() throws {
    let machine = try LocalMachine()
    let apt = try machine.top.write("#!/bin/sh\necho \"$1\"\n", to: "bin/apt-get")
    chmod(apt, 0o755)
    #expect(try machine.perform(setup: "sudo apt-get install -y cowsay", run: "").log == "update\ninstall\n")
  }

  @Test("sudo runs a shell on its input, and another user's command as that user")
  func sudo() throws {
    let machine = try LocalMachine()
    #expect(try machine.perform(run: "echo 'echo piped' | sudo -s").log == "piped\n")
    guard getuid() == 0 else { return }
    #expect(try LocalMachine().perform(run: "cd /; sudo -u nobody /usr/bin/id -un").log == "nobody\n")
  }

  @Test("the image's own Python comes before the system's")
  func imagePath() throws {
    let machine = try LocalMachine(shell: "/bin/sh")
    try machine.run("mkdir '\(machine.top.file("image"))' && ln -s /bin/echo '\(machine.top.file("image/python3"))'")
    #expect(try machine.perform(run: "python3 of the image").log == "of the image\n")
  }

  @Test("files from an earlier machine appear only after setup, and the start of run is known afterwards")
  func earlierFiles() throws {
    let machine = try LocalMachine()
    let earlier = machine.places.earlierFiles.shellWord
    try machine.run("mkdir -p \(earlier)/repo; echo weights > \(earlier)/repo/model")
    let question = machine.scripts.runStart(format: "+%Y")
    #expect(try machine.run(question).isEmpty)
    let result = try machine.perform(setup: "mkdir repo", run: "cat repo/model")
    #expect(result.phase == .ended(status: 0) && result.log == "weights\n")
    #expect(String(decoding: try machine.run(question), as: UTF8.self).wholeMatch(of: /\n@2[0-9]{3}/) != nil)
  }

  @Test("files outside of the outputs can be kept from the next job")
  func strayFiles() throws {
    let machine = try LocalMachine(attempt: "stray")
    _ = try machine.perform(run: "mkdir outputs runs; touch -d tomorrow outputs/metrics 'runs/a model'")
    try machine.run(machine.scripts.preserveStrayFiles(outputs: ["outputs"]))
    try machine.run("rm -r '\(machine.places.workdir)'")
    #expect(machine.has("job-stray/sky_workdir/runs/a model") && !machine.has("job-stray/sky_workdir/outputs"))
  }

  @Test("a variable can name a bucket or a local folder")
  func variableSources() throws {
    var file = TaskFile(classes: FakeNode.network.gpuClasses)
    try file.read(Array("file_mounts:\n  /data: {source: '${BUCKET}'}\n  /code: $CODE".utf8))
    file.resolveSources(with: ["BUCKET": "s3://sets", "CODE": "/usr"])
    #expect(file.storages == [.init(target: "/data", place: .url("${BUCKET}"), isWritable: true)])
    #expect(file.task.mounts.map(\.target) == ["/code"])
  }

  @Test("a job is named after its last command, and SkyPilot's name for a workstation GPU is known")
  func names() {
    var job = Job(id: "", task: JobTask(), createdMs: 0, results: "")
    job.task.run = "if true; then\n  python train.py\nfi\n# the end\n"
    #expect(JobDocument(job).name == "python train.py")
    let workstation = NetworkDocument.GPUClassDocument(
      id: "rtxpro6000w-96g", vendor: "NVIDIA", model: "RTX PRO 6000 Workstation", interface: "PCIe", vramMib: 1,
      boardPowerWatts: 1)
    #expect(AcceleratorName("RTXPRO6000WS").matches(among: [workstation]) == [workstation.id])
  }
}
