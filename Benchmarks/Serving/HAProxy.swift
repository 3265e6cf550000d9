import Foundation
import NodeProcesses

/// A running HAProxy that does a service's job: it probes the replicas, prefers the least busy one and reuses connections.
struct HAProxy {
  private static let program = "/usr/sbin/haproxy"

  let port: Int
  private let process: Int32

  /// - Parameter sockets: the paths of the Unix sockets that lead to the servers.
  init(before sockets: [String], in laboratory: Laboratory) async throws {
    guard FileManager.default.isExecutableFile(atPath: Self.program) else {
      throw NodeBenchmarkError.noProgram(name: "haproxy", package: "haproxy")
    }
    port = Int(try LoopbackPort.findFree().port)
    let servers = sockets.enumerated().map { "  server replica\($0) unix@\($1) check inter 1s" }
    let configuration = """
      global
        maxconn 1000
      listen service
        mode http
        bind 127.0.0.1:\(port)
        balance leastconn
        http-reuse always
        option http-no-delay
        option httpchk GET /
        timeout connect 5s
        timeout client 2m
        timeout server 2m
      \(servers.joined(separator: "\n"))

      """
    let path = laboratory.path("haproxy.cfg")
    try configuration.write(toFile: path, atomically: true, encoding: .utf8)
    // As a daemon, it returns once it listens.
    try await ChildProcess.run([Self.program, "-D", "-f", path, "-p", path + ".pid"])
    let written = try String(contentsOfFile: path + ".pid", encoding: .utf8)
    guard let process = Int32(written.trimmingCharacters(in: .newlines)) else {
      throw NodeBenchmarkError.wrong(what: "HAProxy has not written its process id")
    }
    self.process = process
  }

  func stop() { kill(process, SIGKILL) }
}
