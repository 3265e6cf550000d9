import Testing
import WorkerProtocol

@testable import Worker

@Suite("Which images a cluster pulls for a renter")
struct RegistryAccessTests {
  /// Like Docker Hub, it gives everybody a token, and refuses that for a private repository.
  private func registry(realm: String = "https://auth.example.org/token") -> RegistryAccess {
    RegistryAccess { url, authorization in
      #expect(!url.contains("10.0.0.1"), "the worker was sent to a neighbour")
      guard !url.hasPrefix(realm) else {
        let name = authorization == "Basic bWU6d29yZA==" ? "owner" : "anybody"
        return .init(status: 200, text: "HTTP/2 200\r\n\r\n{\"token\": \"\(name)\"}")
      }
      let isPublic = url == "https://registry-1.docker.io/v2/library/ubuntu/manifests/24.04"
      let isAllowed = authorization == "Bearer owner" || (isPublic && authorization == "Bearer anybody")
      let challenge = "www-authenticate: Bearer realm=\"\(realm)\",service=\"hub\""
      return isAllowed ? .init(status: 200, text: "") : .init(status: 401, text: "HTTP/2 401\r\n\(challenge)\r\n\r\n")
    }
  }

  @Test("a public image passes, and a private one only with the renter's own login")
  func access() throws {
    try registry().check("ubuntu:24.04", login: nil)
    #expect(throws: StorageError.self) { try registry().check("registry.example.org/team/model", login: nil) }
    let login = RegistryLogin(environment: ["REGISTRY_USERNAME": "me", "REGISTRY_PASSWORD": "word"])
    try registry().check("registry.example.org/team/model", login: login)
  }

  @Test("a registry cannot send the worker into its private network")
  func realm() {
    #expect(throws: StorageError.self) {
      try registry(realm: "https://10.0.0.1/token").check("ubuntu:24.04", login: nil)
    }
  }
}
