import Foundation
import Testing

@Suite("The compiler of releases")
struct CompilerVersionTests {
  @Test(
    "the image and the guide name the compiler of the package",
    arguments: [("Packaging/container/Dockerfile", "ARG SWIFT_VERSION="), ("docs/guides/INSTALLING.md", "Swift ")])
  func sameVersion(path: String, prefix: String) throws {
    let version = try String(contentsOf: Repository.url("Packaging/swift-version"), encoding: .utf8).dropLast()
    #expect(try String(contentsOf: Repository.url(path), encoding: .utf8).contains(prefix + version))
  }
}
