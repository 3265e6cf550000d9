import Market
import NodeAPI
import NodeConsole
import Programs
import Purchasing
import TestFiles
import Testing
import WorkerProtocol

@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("Templates and tools")
struct TemplateTests {
  private let classes = GPUCatalogue.classes.map(NetworkDocument.GPUClassDocument.init)

  private func template(_ yaml: String) throws -> Template { try Template(Array(yaml.utf8), classes: classes) }

  private func rent(_ words: String..., resuming former: PurchaseRequest? = nil) throws -> PurchaseRequest {
    let terminatedCount = words.drop { $0 != "--" }.dropFirst().count
    return try RentalOptions.parse(words).request(classes: classes, resuming: former, terminatedCount: terminatedCount)
  }

  @Test("each shipped template uses the image of its name, and describes itself", arguments: StockImage.allCases)
  func shipped(name: StockImage) throws {
    let template = try Template(named: name.rawValue, classes: classes)
    #expect(template.file.task.resources.map(\.template) == [name] && template.file.allWarnings.isEmpty)
    #expect(template.title != nil && template.summary != nil)
    let request = try rent("4090", "--template", name.rawValue, "--env", "MODEL=m")
    #expect(request.machines?.map(\.image) == [SoftwareTable()[name].name])
    #expect(request.setup(ofChoice: 0).tool?.ports ?? [] == template.ports)
  }

  @Test("a lease that has only the command of version 0.2.0 has the same tool", arguments: ["jupyter", "vllm"])
  func released(name: String) throws {
    let present = try Template(named: name, classes: classes).setup(software: SoftwareTable())
    let bare = LeaseSetupDocument(command: present.command)
    #expect(ToolDocument(bare) != nil && ToolDocument(bare) == ToolDocument(present))
  }

  @Test(
    "a template that would read this computer, or is malformed, is refused with the reason",
    arguments: [
      ("workdir: .\nrun: a", "cannot have workdir"), ("workdir: https://example.org/a.git\nrun: a", "cannot have"),
      ("file_mounts: {/a: ~/.ssh}\nrun: a", "cannot have"), ("file_mounts: {/a: $HOME}\nrun: a", "cannot have"),
      ("file_mounts: {/a: s3://b}\nrun: a", "cannot have"), ("num_nodes: 2\nrun: a", "one machine"),
      ("name: a", "needs resources.image_id"), ("run: [a", "not valid YAML"), ("rn: a", "a field is \"rn\""),
      ("envs: {P2PNODE_DISK: a}\nrun: a", "does not begin with"), ("envs: {a-b: c}\nrun: a", "is named \"a-b\""),
      ("tool: {title: \"a\\e[2J\"}\nrun: a", "one line"), ("tool: {path: \"@example.org\"}\nrun: a", "such as /lab"),
      ("resources: {image_id: p2pnode:none}", "p2pnode:pytorch"), ("resources: {ports: 1-11}\nrun: a", "at most 10"),
      ("run: " + String(repeating: "a", count: 17_000), "bytes long"),
      ("ports: 80\nrun: a", "belongs under resources"), ("envs: [A=1]\nrun: a", "NAME: value"),
      ("downloads: [https://a/b]", "url and to"), ("downloads: [{url: \"https://a/${KEY}\", to: a}]", "variables"),
      ("downloads: [{url: \"file:///etc/passwd\", to: a}]", "http or https"),
      ("downloads: [{url: \"https://a/b\", to: ../a}]", "below /workspace"),
      ("downloads: [{url: \"https://a/b\", to: /etc/a}]", "below /workspace"),
      ("downloads: [{url: \"https://civitai.com/api/download/models/1?token=a\", to: a/}]", "--env CIVITAI_TOKEN"),
      ("downloads: [{url: \"https://civitai.com/models/1\", to: a/}]", "names no version"),
      ("downloads: [{url: \"https://huggingface.co/a/b\", to: a/}]", "a repository's page"),
      ("tool: {folders: [../a]}\nrun: a", "folders below /workspace"),
      ("a: &-0 [z]\nb: [" + String(repeating: "*-0, ", count: 25) + "]", "25 YAML aliases"),
      ("a: &x [z]\nb: [" + String(repeating: " # \n*x,", count: 25) + "]", "25 YAML aliases"),
      (
        "a: &x [" + String(repeating: "z,", count: 100_000) + "]\nb: [" + String(repeating: "*x,", count: 16) + "]",
        "at most 15"
      ),
      ("downloads: [{url: \"https://a/b\", to: \"*\"}]", "below /workspace"),
      ("downloads: [{url: \"https://a/b\", to: a, sha256: abc}]", "64 hexadecimal"),
      ("downloads: [{url: \"https://a/b\", to: a}, {url: \"https://a/c\", to: a/}]", "inside the other"),
    ])
  func refused(yaml: String, reason: String) {
    let error = #expect(throws: TaskFileError.self) { try template(yaml) }
    #expect(error?.description.contains(reason) == true)
  }

  @Test("a script's globs and redirections are not taken for aliases")
  func globs() throws {
    _ = try template("run: |\n" + String(repeating: "  rm *.a - *b 2>&1 &>log\n", count: 100))
  }

  /// Runs a shipped template's start command, with scripts in the place of some programs.
  private func start(_ name: String, variables: String = "", programs: [String: String]) throws -> String {
    let directory = try TemporaryDirectory()
    for (program, script) in programs { _ = try directory.write("#!/bin/sh\n\(script)\n", to: program) }
    let command = try #require(Template(named: name, classes: classes).startCommand)
      .replacing("/workspace", with: directory.path).replacing("/tmp/launcher", with: directory.path + "/launcher")
    let preamble = "exec 2>&1; cd \(directory.path); chmod +x *; export PATH=$PWD:$PATH TMPDIR=$PWD \(variables)"
    return try Program.run("sh", ["-c", "\(preamble)\n\(command)"])
  }

  @Test("vLLM gets every GPU, and the renter's options last", arguments: [(1, 1, 1), (4, 4, 1), (6, 2, 3)])
  func vllm(gpus: Int, tensor: Int, pipeline: Int) throws {
    let words = try start(
      "vllm", variables: #"MODEL=m EXTRA_ARGS="--config '{\"a\": 1}'""#,
      programs: ["nvidia-smi": "seq -f 'GPU %g: a' \(gpus)", "vllm": #"printf '%s|' "$@""#])
    #expect(
      words.hasSuffix(#"--tensor-parallel-size|\#(tensor)|--pipeline-parallel-size|\#(pipeline)|--config|{"a": 1}|"#))
  }

  @Test("LLaMA-Factory's trainer finishes although its page reads nothing, and the page still gets its last error")
  func trainer() throws {
    let program = """
      [ "$1" = webui ] || { head -c 1000000 /dev/zero | tr '\\0' . >&2; echo "no memory" >&2; exit 3; }
      exec python3 -c 'from subprocess import *
      trainer = Popen(["llamafactory-cli", "train"], stderr=PIPE, text=True)
      print(trainer.wait(timeout=50), trainer.stderr.read()[-10:])'
      """
    let log = try start("llamafactory", programs: ["llamafactory-cli": program, "pip": #"echo "$@""#, "cp": ""])
    #expect(log.contains("bitsandbytes") && log.contains("3 no memory"), "\(log)")
  }

  @Test("ComfyUI runs each node's installer, and starts although one fails")
  func comfyUI() throws {
    let git = "mkdir -p custom_nodes/a custom_nodes/b; touch custom_nodes/a/install.py custom_nodes/b/install.py"
    let python = #"echo "python $* in ${PWD##*/}"; [ "${PWD##*/}" != a ]"#
    let log = try start("comfyui", programs: ["git": git, "g++": "", "pip": "", "python": python])
    #expect(log.contains("[custom_nodes/a/ could not be installed]\npython install.py in b\npython main.py"), "\(log)")
  }

  @Test("the software scenario reports a pin that has fallen behind, or whose tag is gone")
  func stalePins() throws {
    let directory = try TemporaryDirectory()
    let ollama = SoftwareTable().ollama.name.split(separator: ":")[1]
    _ = try directory.write("#!/bin/sh\necho \(ollama) 9.1.0 9.2.0 9.3.1 9.4.0-rc1", to: "podman")
    _ = try directory.write("#!/bin/sh\ngrep -oh 'v0[0-9.]*' $TEMPLATE | sed s,^,refs/tags/,", to: "git")
    var table = SoftwareTable()
    table.torchBuilds = []
    let root = repositoryRoot.path
    let script = """
      cd \(directory.path); chmod +x *
      TEMPLATE=\(root)/Sources/Machines/TaskFiles/Templates/comfyui.yaml
      export TEMPLATE PATH=$PWD:$PATH
      \(root)/Tests/Scenarios/software/compare.py uv
      """
    let ended = try Program.outcome(of: "sh", ["-c", script], input: WorkerJSON.line(table), within: .seconds(60))
    let report = String(decoding: ended.output, as: UTF8.self)
    #expect(ended.exit == .status(1) && report.contains(/outdated ollama: .* is 3 releases behind/), "\(report)")
    #expect(report.contains(/ok +comfyui: https:.* 0 releases/) && report.contains(/outdated vllm: .* has no tag/))
  }

  @Test("a template gets a variable of this shell only through --env")
  func variables() throws {
    let directory = try TemporaryDirectory()
    let path = try directory.write("envs: {PATH: null}\nrun: a", to: "mine.yaml")
    let error = #expect(throws: CommandFailure.self) { try rent("--template", path) }
    #expect(error?.description.contains("--env PATH=VALUE") == true)
    #expect(try rent("--template", path, "--env", "PATH").environment?["PATH"] != nil)
  }

  @Test("a workspace remembers the tool, the template's own variables and the model, and asks for the others")
  func resuming() throws {
    let directory = try TemporaryDirectory()
    let yaml = "resources: {ports: 80}\nenvs: {A: a, B: b, MODEL: m, KEY: null}\nsecrets: {S: s}\nrun: serve"
    let path = try directory.write(yaml, to: "mine.yaml")
    let first = try rent("4090", "--template", path, "--env", "B=secret", "--env", "MODEL=big", "--env", "KEY=k")
    let former = first.forResuming
    #expect(former.environment?.filter { $0.key != LeaseTool.variable } == ["A": "a", "MODEL": "big"])
    #expect(former.setup(ofChoice: 0).tool?.needs == ["B", "KEY", "S"])
    #expect(throws: CommandFailure.self) { try rent("--env=KEY=k", "--env=S=s", resuming: former) }
    let second = try rent("--env=KEY=k", "--env=S=s", "--env=B=b", "--env=A=secret", resuming: former)
    #expect(second.setup(ofChoice: 0).tool?.needs?.contains("A") == true)
    #expect(second.command == first.command && second.setup(ofChoice: 0).tool?.ports == [80])
    #expect(second.forResuming.environment?["A"] == nil)
    #expect(try rent("--image", "other", resuming: former).setup(ofChoice: 0) == LeaseSetupDocument(image: "other"))
  }

  @Test("after --, a GPU is still a GPU, and anything else is a command")
  func terminator() throws {
    let plain = try rent("4090")
    #expect(try rent("--", "4090") == plain && rent("--", "RTX", "4090") == plain && rent("RTX", "--", "4090") == plain)
    #expect(try rent("--", "H100:8") == rent("H100:8") && rent("--", "40GB+") == rent("40GB+"))
    #expect(throws: CommandFailure.self) { try rent("--", "4091") }
    #expect(throws: CommandFailure.self) { try rent("--", "H101") }
    let app = try rent("4090", "--port", "7860", "--", "python3", "my app.py", "--port", "1")
    #expect(app.machines == plain.machines && app.command == "python3 'my app.py' --port 1")
    #expect(app.setup(ofChoice: 0).tool == LeaseTool(ports: [7860]))
    #expect(try rent("--", "python3", "train.py").command == "python3 train.py")
  }

  @Test("a script that a shell cannot read is refused before anything is bought")
  func syntax() throws {
    let directory = try TemporaryDirectory()
    let error = #expect(throws: CommandFailure.self) {
      try rent("--template", directory.write("run: if true", to: "a.yaml"))
    }
    #expect(error?.description.contains("`run` is not a valid shell script") == true)
  }

  @Test("a job gets its template's machine, unless it describes its own")
  func machine() throws {
    let demanding = try template("resources: {accelerators: 4090, max_hourly_cost: 0.1, ports: 80}\nrun: a")
    var plain = TaskFile(classes: classes)
    plain.prepare(with: demanding)
    #expect(plain.task.resources.map(\.hourlyMicros) == [100_000] && plain.task.resources[0].ports.isEmpty)
    var own = TaskFile(classes: classes)
    try own.read(Array("resources: {accelerators: H100}".utf8))
    own.prepare(with: demanding)
    #expect(own.task.resources.map(\.hourlyMicros) == [nil] && !own.allWarnings.isEmpty)
  }

  @Test("a port needs something that listens")
  func ports() throws {
    #expect(try rent("--image", "a", "--port", "80").command == ImageProgram.startCommand)
    #expect(throws: CommandFailure.self) { try rent("--port", "80") }
    #expect(throws: CommandFailure.self) { try rent("--template", "pytorch", "--port", "80") }
    #expect(throws: CommandFailure.self) { try rent("--port", "0", "--", "a") }
    #expect(throws: CommandFailure.self) { try rent("--entrypoint", "--", "a") }
  }

  @Test("another command drops a template's ports, but keeps the renter's own")
  func changing() throws {
    var draft = SetupDraft()
    draft.command = "python b.py"
    let own = try rent("--port", "7860", "--", "python a.py").setup(ofChoice: 0)
    #expect(draft.applied(to: own).tool?.ports == [7860])
    #expect(try draft.applied(to: rent("--template", "ollama").setup(ofChoice: 0)).tool == nil)
  }

  @Test("a template's service has its port, its probe and its way with Host")
  func serving() throws {
    var file = TaskFile(serving: try Template(named: "ollama", classes: classes))
    let service = try file.readService()
    #expect(file.task.resources[0].ports == [11434] && service.probe.path == "/api/version" && service.posesAsLocalhost)
    #expect(file.task.setup.contains("ollama pull") && file.task.run.hasSuffix("ollama serve"))
  }

  @Test("a log is shown without its escape sequences, and says when its command has ended")
  func log() {
    let log = StartLog("pulling 10%\r\u{1B}[Kpulling 90%\n\u{1B}]0;title\u{7}\n\(StartCommand.endMark)3]\n")
    #expect(log.exitStatus == 3 && log.text.contains("\n  pulling 90%\n") && !log.text.contains("\u{1B}"))
    #expect(StartLog("\(StartCommand.endMark)3]\nstarting\n").exitStatus == nil)
    #expect(StartLog("old\n\(StartCommand.endMark)3]\n\(StartCommand.newContainerMark)\nnew\n") == StartLog("new"))
  }
}
