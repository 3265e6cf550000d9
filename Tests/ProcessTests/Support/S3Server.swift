import Foundation
import NodeProcesses

/// moto's S3 server on loopback.
final class S3Server {
  private let directory: TemporaryDirectory
  private let process: ChildProcess
  private let url: String

  init() async throws {
    directory = try TemporaryDirectory()
    let port = try LoopbackPort.findFree().port
    url = "http://127.0.0.1:\(port)"
    process = try ChildProcess(
      executable: TestPython.path, arguments: ["-m", "moto.server", "--host", "127.0.0.1", "--port", "\(port)"],
      environment: [:], input: .pipe, output: directory.file("out"), error: directory.file("err"))
    _ = try await eventually("the S3 server answers", within: .seconds(120)) { try await call("s3.list_buckets()") }
  }

  deinit { process.send(SIGKILL) }

  /// The variables with which a user reaches it.
  var environment: [String: String] {
    [
      "AWS_ENDPOINT_URL": url, "AWS_ACCESS_KEY_ID": "renter", "AWS_SECRET_ACCESS_KEY": "secret",
      "XDG_CACHE_HOME": directory.file("cache"), "RCLONE_CONFIG": directory.file("rclone.conf"),
    ]
  }

  /// Stores a text under `BUCKET/KEY`.
  func put(_ text: String, at path: String) async throws {
    _ = try await call("s3.create_bucket(Bucket=bucket); s3.put_object(Bucket=bucket, Key=key, Body='\(text)')", path)
  }

  func text(at path: String) async throws -> String {
    try await call("print(s3.get_object(Bucket=bucket, Key=key)['Body'].read().decode(), end='')", path)
  }

  private func call(_ statement: String, _ path: String = "/") async throws -> String {
    let script = """
      import boto3
      s3 = boto3.client("s3", "us-east-1", endpoint_url="\(url)", aws_access_key_id="a", aws_secret_access_key="b")
      bucket, key = "\(path)".split("/", 1)
      \(statement)
      """
    return try await TestPython.run(script, on: "")
  }
}
