import Foundation
import Jobs
import TestFiles
import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

extension TaskFileTests {
  @Test("buckets and volumes are read in all their forms")
  func storages() throws {
    let file = try read(
      """
      file_mounts:
        /data: s3://sets/coco
        /shared: {source: 'gs://team', mode: mount_cached}
        /fixed: {source: 's3://team', config: {mount: {read_only: true}}}
        /new: {name: $NAME, store: GCS, persistent: true}
        /anywhere: {name: checkpoints}
        /code: {name: upload, source: [/usr/bin, /etc/hosts], mode: COPY}
      volumes: {/cache: models, /scratch: {size: 10Gi}}
      """.utf8)
    #expect(
      file.storages == [
        .init(target: "/data", place: .url("s3://sets/coco"), isWritable: false),
        .init(target: "/shared", place: .url("gs://team"), isWritable: true),
        .init(target: "/fixed", place: .url("s3://team"), isWritable: false),
        .init(target: "/new", place: .url("gs://$NAME"), isWritable: true),
        .init(target: "/anywhere", place: .named("checkpoints"), isWritable: true),
        .init(target: "/cache", place: .named("models"), isWritable: true),
      ])
    #expect(file.task.mounts.map(\.target) == ["/code/bin", "/code/hosts"])
  }

  @Test("a bucket is reached by a configured remote, with the credentials at hand, or anonymously")
  func locations() {
    func location(_ url: String, remotes: Set<String> = [], _ environment: [String: String] = [:]) -> String? {
      BucketAddress(url)?.location(remotes: remotes, environment: environment, hasAWSFile: false)
    }
    #expect(location("s3://b/p/") == ":s3,env_auth=false,provider=AWS:b/p")
    #expect(
      location("s3://b", ["AWS_ACCESS_KEY_ID": "k", "AWS_ENDPOINT_URL": "http://h:1/'"])
        == ":s3,env_auth=true,provider=Other,endpoint='http://h:1/''':b")
    #expect(location("gs://b") == ":gcs,anonymous=true:b")
    #expect(location("cos://eu-de/b/p", remotes: ["cos"]) == "cos:b/p")
    #expect(location("https://account.blob.core.windows.net/c", remotes: ["azure"]) == "azure:c")
    #expect(["r2://b", "ftp://b", "s3://", "s3:///etc"].allSatisfy { location($0) == nil })
  }

  @Test("a repository is checked out on this computer, and one that is missing only warns in a dry run")
  func repository() async throws {
    let directory = try TemporaryDirectory()
    let file = try read("workdir: {url: 'file://\(directory.path)/missing', ref: $BRANCH}\nsetup: date".utf8)
    #expect(file.repository?.reference == "$BRANCH")
    var (task, _) = try LaunchOptions.parse([]).task(from: file, environment: [:])
    #expect(task.resources[0].idleMs == .max, "a task without `run` keeps its machine")
    var sources = TaskSources(variables: ["BRANCH": "v1"], cache: directory.path, isDirect: false, isDryRun: true)
    try await sources.add(from: file, to: &task)
    #expect(sources.warnings.first?.contains("v1 of file://") == true)
  }

  @Test("an environment file is read as people write it, and a bad line is not shown")
  func environmentFile() throws {
    let directory = try TemporaryDirectory()
    let text = "\u{FEFF}# keys\r\nexport A=1 # one\r\n\r\nB = \"x # \\\"y\\\"\"\r\nC='$D'\r\nE=a=b#c\r\n"
    #expect(
      try EnvironmentFile.read(UserPath(argument: directory.write(text, to: "env")))
        == ["A": "1", "B": "x # \"y\"", "C": "$D", "E": "a=b#c"])
    let error = #expect(throws: CommandFailure.self) {
      try EnvironmentFile.read(UserPath(argument: directory.write("A=1\nB=\"hf_1", to: "bad")))
    }
    #expect(error?.description.hasPrefix("line 2 ") == true && error?.description.contains("hf_1") == false)
  }

  @Test("a script with a syntax error and a script that is not sent are noticed")
  func warnings() {
    var task = JobTask()
    task.mounts = [.init(source: "/", target: JobTask.workdir)]
    task.run = "python3 trian.py --epochs 3"
    #expect(TaskWarnings.all(for: task, workdir: ["train.py"]) == ["trian.py is not among the files to upload."])
    #expect(TaskWarnings.all(for: task, workdir: ["trian.py"]).isEmpty)
    task.setup = "if true; then\n echo"
    #expect(TaskWarnings.all(for: task, workdir: []).first?.hasPrefix("`setup` is not a valid shell script") == true)
  }
}
