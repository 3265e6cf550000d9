import Foundation
import Testing

@testable import Worker

@Suite("What the worker reads of an image")
struct ImageTests {
  @Test(
    "a tag next to a digest is dropped",
    arguments: [
      ("a.example:5000/b:1@sha256:00", "a.example:5000/b@sha256:00"), ("b:1@sha256:00", "b@sha256:00"),
      ("a.example:5000/b@sha256:00", "a.example:5000/b@sha256:00"), ("b:1", "b:1"),
    ])
  func names(name: String, canonical: String) {
    #expect(ImageName.canonical(name) == canonical)
  }

  @Test("the home directory is the image's own, unless it leads out of the image")
  func home() throws {
    let image = try Scratch()
    for name in ["root/file", "home/app/file", "usr/lib/file"] { try image.write("", to: name) }
    try image.write("app:x:1000:100::/home/app:/bin/sh\n", to: "etc/passwd")
    try FileManager.default.createSymbolicLink(atPath: image.path + "/link", withDestinationPath: "/")
    func home(_ variable: String? = nil, user: String? = nil) -> String? {
      let configuration = ImageDetails.Configuration(variables: variable.map { ["HOME=" + $0] }, user: user)
      return ImageDetails(id: "", bytes: 0, configuration: configuration).home(in: image.path)
    }
    #expect(home() == "/root")
    #expect(home("/home/app") == "/home/app")
    #expect(home(user: "1000:100") == "/home/app")
    for path in ["/", "/link", "/link/etc", "/home/../..", "/home/app:/etc", "/home,upperdir=x", "/usr/lib", "/none"] {
      #expect(home(path) == "/root", "\(path)")
    }
  }

  @Test("renters' images stay while there is room, and the least recently used go first")
  func cache() {
    var cache = ImageCache()
    for name in ["a", "b", "c"] { cache.use(name, bytes: 10) }
    cache.use("a")
    #expect(cache.surplus(limit: 30, wanted: []) == [])
    #expect(cache.surplus(limit: 15, wanted: []) == ["b", "c"])
    #expect(cache.surplus(limit: 0, wanted: ["b"]) == ["c", "a"])
    cache.use("never arrived")
    #expect(cache.surplus(limit: 30, wanted: []) == ["never arrived"])
  }
}
