import Foundation
import Programs
import Testing

@Suite("Running a program", .serialized)
struct ProgramTests {
  private func failure(of script: String) throws -> Program.Failure {
    try #require(throws: Program.Failure.self) { try Program.run("sh", ["-c", script]) }
  }

  @Test("it gets its input and its arguments unchanged, and only standard output is returned")
  func success() throws {
    let output = try Program.run("sh", ["-c", "cat; echo noise >&2; printf %s \"$0\"", "$a *"], input: "in ")
    #expect(output == "in $a *")
  }

  @Test("a failure has the exit status and the end of standard error")
  func status() throws {
    let noisy = try failure(of: "seq 10000 >&2; echo the cause >&2; exit 3")
    #expect(noisy.description == "sh: the cause")
    #expect(noisy.status == 3)
    #expect(noisy.errorOutput.utf8.count == 4096)
    #expect(noisy.errorOutput.hasSuffix("10000\nthe cause\n"))
    #expect(try failure(of: "exit 4").reason == "it ended with status 4")
  }

  // Swift's runtime and sockets ignore or block some of these, which the program must not inherit.
  @Test("a signal is reported by name, without a status", arguments: ["KILL", "TERM", "PIPE", "INT"])
  func killed(name: String) throws {
    let failure = try failure(of: "echo working >&2; kill -s \(name) $$")
    #expect(failure.reason == "it was killed by signal SIG\(name)")
    #expect(failure.status == nil)
    #expect(failure.errorOutput == "working\n")
  }

  @Test("the outcome has both streams, whatever the status")
  func outcome() throws {
    let outcome = try Program.outcome(of: "sh", ["-c", "echo a; echo b >&2; exit 3"], within: .seconds(60))
    #expect(outcome.exit == .status(3))
    #expect(outcome.output == Array("a\n".utf8))
    #expect(outcome.errorOutput == "b\n")
  }

  @Test("a missing program is named")
  func missing() {
    let failure = #expect(throws: Program.Failure.self) { try Program.run("/nowhere/rocm-smi", []) }
    #expect(failure?.description == "rocm-smi: it is not installed")
  }

  @Test("a program that runs too long is killed")
  func deadline() {
    let failure = #expect(throws: Program.Failure.self) {
      try Program.run("tail", ["-f", "/dev/null"], within: .milliseconds(1))
    }
    #expect(failure?.reason.hasPrefix("it did not end within") == true)
    #expect(failure?.status == nil)
  }

  @Test("too much output is an error and is not cut off silently")
  func excess() {
    let failure = #expect(throws: Program.Failure.self) {
      try Program.outcome(of: "seq", ["1000"], within: .seconds(60), maximumBytes: 1000)
    }
    #expect(failure?.reason == "it wrote more than 1000 bytes")
  }

  @Test("stopping a program also kills the processes that it started")
  func group() throws {
    let lock = NSTemporaryDirectory() + "program-test-\(UUID())"
    defer { unlink(lock) }
    let thread = pthread_self()
    let failure = #expect(throws: Program.Failure.self) {
      // The lock is held until both flock and its child are gone.
      try Program.run("flock", [lock, "tail", "-f", "/dev/null"]) {
        #expect(pthread_self() == thread)
        return access(lock, F_OK) == 0 ? "no longer wanted" : nil
      }
    }
    #expect(failure?.reason == "no longer wanted")
    try Program.run("flock", [lock, "true"])
  }

  @Test("nothing starts after a cancellation")
  func cancelled() {
    let cancellation = Program.Cancellation()
    cancellation.cancel()
    let failure = #expect(throws: Program.Failure.self) { try Program.run("true", [], cancellation: cancellation) }
    #expect(failure?.reason == "it was stopped")
  }

  @Test("a program inherits no descriptors but its standard streams")
  func descriptors() throws {
    let inheritable = open("/dev/null", O_RDONLY)
    defer { close(inheritable) }
    #expect(try Program.run("sh", ["-c", "ls /proc/$$/fd; true"]) == "0\n1\n2\n")
  }
}
