import Foundation
import Keeping
import NodeAPI
import TestFiles
import Testing
import WorkerProtocol

@Suite("Downloads")
struct DownloadTests {
  private static let hash = "aca9e593cc629cbaa94cd5a07dc029424aad93e5129e5d11f8dcd2f139c16cc0"
  private static let path = "models/my model (1).bin"
  private static let folders = ["ComfyUI/models/checkpoints", "ComfyUI/models/vae"]

  /// A folder in the place of `/workspace`, whose `curl` reaches only a stand-in hub.
  private final class Machine {
    private let directory: TemporaryDirectory
    private let programs: TemporaryDirectory
    private let input = Pipe()
    var variables: [String: String] = [:]

    init(fileBytes: Int = 100_000) throws {
      directory = try TemporaryDirectory()
      programs = try TemporaryDirectory()
      let server = Process()
      let output = Pipe()
      server.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
      server.arguments = [repositoryRoot.appending(path: "Tests/Support/hub.py").path, programs.path]
      server.environment = ["PATH": "/usr/bin:/bin", "HUB_BYTES": "\(fileBytes)"]
      server.standardInput = input
      server.standardOutput = output
      try server.run()
      try #require(!output.fileHandleForReading.availableData.isEmpty)
    }

    deinit { try? input.fileHandleForWriting.close() }

    @discardableResult
    func shell(_ script: String) throws -> (status: Int32, output: String) {
      let shell = Process()
      let output = Pipe()
      shell.executableURL = URL(fileURLWithPath: "/bin/sh")
      shell.arguments = [
        "-c", "exec 2>&1; cd \(directory.path)\n\(script.replacing("/workspace", with: directory.path))",
      ]
      shell.environment = variables.merging(["PATH": "\(programs.path):/usr/bin:/bin"]) { $1 }
      shell.standardOutput = output
      try shell.run()
      let printed = output.fileHandleForReading.readDataToEndOfFile()
      shell.waitUntilExit()
      return (shell.terminationStatus, String(decoding: printed, as: UTF8.self))
    }

    @discardableResult
    func declare(_ way: String, hash: String? = DownloadTests.hash) throws -> (status: Int32, output: String) {
      let download = FileDownload(url: "https://hub.test/\(way)/$(exit)'", path: DownloadTests.path, sha256: hash)
      return try shell(DownloadScript([download], .declared).text + "\necho next")
    }

    /// - Returns: its last line.
    @discardableResult
    func request(_ link: String, to target: String? = nil) throws -> String {
      let download = try #require(FileDownload(from: DownloadLink(link), toTyped: target, folders: []))
      return String(try shell(DownloadScript([download], .requested).text).output.split(separator: "\n").last ?? "")
    }

    func restore(_ downloads: WorkspaceDownloads) throws -> String {
      try shell(downloads.preparation + "\nsh \(DownloadRecords.restoreScript)").output
    }

    func requests() throws -> String { try shell("curl -s https://hub.test/requests").output }

    func isWhole(_ path: String = DownloadTests.path) throws -> Bool {
      try shell("sha256sum < '\(path)'").output.hasPrefix(DownloadTests.hash)
    }

    func files() throws -> String { try shell("find . -name '.p2pnode-*' -prune -o -type f -print | sort").output }

    func survey(isRunning: Bool = true) throws -> WorkspaceSurvey {
      WorkspaceSurvey(output: try shell(WorkspaceSurvey.script(updatingRecords: isRunning)).output)
    }

    func unsaved() throws -> [String] { try survey().leftOut(saving: []).flatMap(\.paths) }

    func save(to downloads: inout WorkspaceDownloads, isRunning: Bool = true) throws -> [String] {
      downloads.update(from: try survey(isRunning: isRunning)) { _ in false }
      return downloads.sources.map(\.path)
    }
  }

  @Test(
    "a link leads to its file as people copy it",
    arguments: [
      (" <hf.co/a/b/blob/main/c/d.gguf?download=true> ", "https://huggingface.co/a/b/resolve/main/c/d.gguf"),
      ("https://huggingface.co/gpt2/raw/main/a.bin#L1", "https://huggingface.co/gpt2/resolve/main/a.bin"),
      ("https://huggingface.co/datasets/a/b/blob/v1/c.zip", "https://huggingface.co/datasets/a/b/resolve/v1/c.zip"),
      ("https://huggingface.co/a/b?show_file_info=c%2Fd.gguf", "https://huggingface.co/a/b/resolve/main/c/d.gguf"),
      ("https://civitai.com/models/7/name?modelVersionId=12", "https://civitai.com/api/download/models/12"),
      ("https://www.civitai.com/models/7/name", "https://civitai.com/api/v1/models/7"),
      ("https://civitai.com/api/download/models/1?token=s&fp=16", "https://civitai.com/api/download/models/1?fp=16"),
      ("https://github.com/a/b/blob/main/c.pth?raw=true", "https://github.com/a/b/raw/main/c.pth"),
      ("https://github.com/a/b/releases/download/v1/c.pth", "https://github.com/a/b/releases/download/v1/c.pth"),
      ("https://huggingface.co.example.org/a/b/blob/c/d", "https://huggingface.co.example.org/a/b/blob/c/d"),
    ])
  func links(typed: String, url: String) throws {
    #expect(try DownloadLink(typed).url == url && DownloadLink(url).url == url)
  }

  @Test(
    "a page with several files is refused",
    arguments: [
      "https://huggingface.co/a/b", "https://huggingface.co/a/b/tree/main/c", "https://github.com/a/b/releases/tag/v1",
      "https://civitai.com/images/1", "model.safetensors", "https://a/b c",
    ])
  func pages(link: String) { #expect(throws: DownloadLink.Refusal.self) { try DownloadLink(link) } }

  @Test(
    "a file goes to the tool's folder",
    arguments: [
      ("a/b.bin", nil, "ComfyUI/models/checkpoints/b.bin"), ("vae/b.bin", nil, "ComfyUI/models/vae/b.bin"),
      ("b.bin", "vae", "ComfyUI/models/vae/b.bin"), ("b.bin", "vae/c.pt", "ComfyUI/models/vae/c.pt"),
      ("b.bin", "/workspace/wan2.1", "wan2.1/b.bin"), ("b.bin", ".", "b.bin"), ("7", "data", "data/"),
      ("b.bin", "../a", nil), ("b.bin", "/etc", nil), ("b.bin", "", nil),
    ] as [(String, String?, String?)])
  func targets(file: String, typed: String?, path: String?) throws {
    let link = try DownloadLink("https://example.org/\(file)")
    #expect(FileDownload(from: link, toTyped: typed, folders: Self.folders)?.path == path)
  }

  @Test(
    "each site's file gets its real name",
    arguments: [
      ("https://huggingface.co/a/b/blob/main/my%20model.gguf", "my model.gguf"),
      ("https://huggingface.co/a/limited/blob/main/c.bin", "c.bin"),
      ("https://github.com/a/b/blob/main/c.pth", "c.pth"),
      ("https://civitai.com/models/7/name", "style_v3.safetensors"),
      ("https://civitai.com/api/download/models/4", "墨心 _v1_.safetensors"),
      ("https://civitai.com/api/download/models/5", "bashrc"), ("https://hub.test/plain/LICENSE", "LICENSE"),
    ])
  func sites(link: String, name: String) throws {
    let machine = try Machine()
    #expect(try machine.request(link) == "[downloaded models/\(name)]")
    #expect(try machine.isWhole("models/\(name)") && machine.unsaved() == ["models/\(name)"])
    #expect(try machine.request(link) == "[adopted models/\(name)]")
  }

  @Test(
    "what is not the file leaves nothing, and gets its remedy",
    arguments: [
      ("https://huggingface.co/a/gated/blob/main/c.bin", "--env HF_TOKEN. A gated model also needs its licence"),
      ("https://huggingface.co/a/exhausted/blob/main/c.bin", "another 86400 s. A token raises the limit"),
      ("https://civitai.com/api/download/models/2", "such as a login. Add a token"),
      ("https://raw.githubusercontent.com/a/b/main/c.pth", "Git LFS"),
      ("https://hub.test/mislabelled/a.bin", "web page"),
    ])
  func refusals(link: String, remedy: String) throws {
    let machine = try Machine()
    #expect(try machine.request(link).contains(remedy))
    #expect(try machine.files() == "")
  }

  @Test("a token that does not help is named")
  func refusedToken() throws {
    let machine = try Machine()
    machine.variables = ["HF_TOKEN": "hf_bad"]
    #expect(try machine.request("hf.co/a/gated/blob/main/a.bin").contains("403, although a token was sent. Add"))
  }

  @Test("a file that does not fit gives its room back")
  func fullDisk() throws {
    let machine = try Machine(fileBytes: 3_000_000)
    let download = FileDownload(url: "https://hub.test/plain/a.bin", path: "a.bin")
    let output = try machine.shell("trap '' XFSZ; ulimit -f 4000\n" + DownloadScript([download], .requested).text)
      .output
    #expect(output.contains("the disk has room for only 2 MB of it"))
    #expect(try machine.shell("find . -size +10k").output == "")
  }

  @Test("a token goes only to its own site, and is stored nowhere")
  func tokens() throws {
    let machine = try Machine()
    machine.variables = ["HF_TOKEN": "hf_good", "CIVITAI_TOKEN": "civitai_good"]
    for link in ["hf.co/a/gated/blob/main/a.bin", "civitai.com/api/download/models/2", "https://hub.test/plain/b.bin"] {
      #expect(try machine.request(link).hasPrefix("[downloaded"))
    }
    #expect(
      try machine.requests() == "huggingface.co:hf_good store.test:0 civitai.com:civitai_good store.test:0 plain:0")
    #expect(try machine.shell("grep -r _good .").output == "")
  }

  @Test(
    "a broken download continues where it can, and never joins two different files",
    arguments: [
      ("breaking", [0, 40000, 80000]), ("busy", [0, 0]), ("without-ranges", [0, 40000, 0]),
      ("changing", [0, 40000, 0]),
      ("changing-while-busy", [0, 40000, 40000, 0]), ("changing-without-tags", [0, 0]),
    ])
  func broken(way: String, offsets: [Int]) throws {
    let machine = try Machine()
    let result = try machine.declare(way, hash: nil)
    #expect(result.status == 0 && result.output.hasSuffix("next\n"), "\(result)")
    #expect(try machine.isWhole() && machine.requests() == offsets.map { "\(way):\($0)" }.joined(separator: " "))
  }

  @Test(
    "a corrupt or missing file stops the start, and leaves nothing",
    arguments: [("corrupt", "its SHA-256 is not"), ("missing", "status 404")])
  func failed(way: String, reason: String) throws {
    let machine = try Machine()
    let result = try machine.declare(way)
    #expect(result.status == 1 && result.output.contains(reason) && !result.output.contains("next"), "\(result)")
    #expect(try machine.files() == "" && machine.shell("find . -type f -size +1").output == "")
    #expect(try machine.declare("plain").status == 0 && machine.isWhole())
  }

  @Test("a file is fetched once and left out of saves, until the renter changes it")
  func kept() throws {
    let machine = try Machine()
    try machine.declare("plain", hash: nil)
    try machine.declare("plain", hash: nil)
    #expect(try machine.requests() == "plain:0" && machine.unsaved() == [Self.path])
    try machine.declare("newer", hash: nil)
    #expect(try machine.requests() == "plain:0 newer:0")

    try machine.shell("echo trained > '\(Self.path)'")
    #expect(try machine.declare("plain").output.contains("keeping") && machine.unsaved() == [])
    #expect(try machine.request("https://hub.test/plain/a", to: Self.path).contains("another file has that name"))
    #expect(try machine.shell("cat '\(Self.path)'").output == "trained\n")
  }

  @Test("a file that is there and matches is adopted", arguments: [DownloadTests.hash, nil])
  func adopted(hash: String?) throws {
    let machine = try Machine()
    try machine.shell("curl -s --create-dirs -o '\(Self.path)' https://hub.test/by-hand")
    #expect(try machine.declare("missing", hash: nil).status == 0 && machine.unsaved() == [])
    #expect(try machine.declare("plain", hash: hash).output.contains("adopted") && machine.unsaved() == [Self.path])
    #expect(try machine.requests().contains("plain") == (hash == nil))
  }

  @Test("a source is remembered until the renter deletes or changes its file, also while it cannot be fetched")
  func remembered() throws {
    var downloads = WorkspaceDownloads()
    let first = try Machine()
    first.variables = ["HF_TOKEN": "hf_good"]
    for name in ["a", "b", "c", "d"] {
      try first.request("hf.co/a/\(name == "a" ? "gated" : "b")/blob/main/\(name).bin")
    }
    try first.shell("rm models/d.bin")
    let all = ["models/a.bin", "models/b.bin", "models/c.bin", "models/d.bin"]
    #expect(try first.save(to: &downloads, isRunning: false) == all, "after the end, only the provider removes files")

    let second = try Machine()
    #expect(try second.restore(downloads).contains("[models/a.bin was not downloaded"))
    #expect(try second.isWhole("models/d.bin") && second.save(to: &downloads) == all)
    #expect(downloads.missingText(workspace: "art")?.contains("models/a.bin") == true)
    try second.shell("rm models/b.bin; echo trained > models/c.bin")
    #expect(try second.save(to: &downloads) == ["models/a.bin", "models/d.bin"])
    second.variables = first.variables
    try second.shell("sh \(DownloadRecords.restoreScript)")
    #expect(try second.files() == "./models/a.bin\n./models/c.bin\n./models/d.bin\n")

    try second.shell("rm models/d.bin")
    _ = try second.restore(downloads)
    #expect(try second.isWhole("models/d.bin"), "a kept disk gets an evicted file back")
  }

  @Test(
    "Ollama's pulled weights come from the registry, and all that the renter has made is saved",
    arguments: ["manifests/registry.ollama.ai", "manifests-v2/ollama.com"])
  func ollama(manifests: String) throws {
    let first = try Machine(fileBytes: 2_000_000)
    let made = try first.shell(
      #"""
      mkdir -p .ollama/models && cd .ollama/models && mkdir blobs
      blob() { new=$(mktemp -p .); cat > $new; hash=$(sha256sum < $new | cut -c 1-64); mv $new blobs/sha256-$hash; printf %s sha256:$hash; }
      name() {
        folder=\#(manifests)/library/$1 && mkdir -p $folder
        case $folder in
          *v2*) list="[\"$(blob)\"]$2"; ln -s ../../../../blobs/sha256-$(printf "$list" | blob | cut -c 8-) $folder/latest ;;
          *) cat > $folder/latest ;;
        esac
      }
      pulled=$(curl -s https://hub.test/plain | blob)
      printf '{"layers":["%s"]}' $pulled | name public
      printf '{"layers":["%s"]}' $pulled | name copied
      printf '{"layers":["%s","%s"]}\n' $pulled $(head -c 2000000 /dev/zero | blob) | name tuned '\n'
      printf '{"layers":["%s"]}' $(head -c 2000000 /dev/urandom | blob) | name private
      printf %s .ollama/models/blobs/sha256-${pulled#*:}
      """#)
    var downloads = WorkspaceDownloads()
    #expect(try first.save(to: &downloads) == [made.output] && first.unsaved() == [made.output])
    let second = try Machine(fileBytes: 2_000_000)
    #expect(try second.restore(downloads).hasSuffix("[downloaded \(made.output)]\n"))
  }
}
