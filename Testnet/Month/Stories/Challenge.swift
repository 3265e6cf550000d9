import Foundation

/// A result that only a rented machine can have computed, because only it has the GPU.
struct Challenge {
  private let number: Int = .random(in: 1000...1_000_000)

  /// A shell command that prints the answer.
  var command: String { "nvidia-smi | grep -q H100 && echo $((\(number) * \(number)))" }

  func check(_ output: String) throws {
    let answer = output.trimmingCharacters(in: .whitespacesAndNewlines)
    try require(answer == "\(number * number)", "the machine's answer is \"\(answer)\", not \(number * number)")
  }

  func check(file path: String) throws { try check(String(contentsOfFile: path, encoding: .utf8)) }

  /// Computes the answer in a lease, and leaves it in a file there.
  func solve(in lease: String, from renter: Computer) async throws {
    try check(await retrying { try await renter.type("ssh \(lease)", "\(command) | tee /workspace/answer") })
  }

  func findAnswer(in lease: String, from renter: Computer) async throws {
    try check(await retrying { try await renter.type("ssh \(lease)", "cat /workspace/answer") })
  }
}
