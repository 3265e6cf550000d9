import CHTTP
import Foundation
import WorkerProtocol

/// Asks a registry whether a renter could pull an image by itself. A cluster's machines pull with their owner's
/// credentials, which would give every renter the owner's private images.
///
/// It follows the token flow of the OCI distribution protocol, and blocks its thread.
struct RegistryAccess {
  struct Answer {
    let status: Int
    /// The headers, an empty line and the body.
    let text: String
  }

  private struct Grant: Decodable {
    let token: String?
    let accessToken: String?
  }

  private static let timeoutSeconds: Int = 20
  private static let maximumBytes: Int = 4 << 20
  private static let acceptHeader: String =
    "Accept: application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    + "application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json"

  /// Gets a URL, with the value of the `Authorization` header.
  var get: (String, String?) throws -> Answer = Self.getOverHTTP

  /// - Throws: why the renter may not have the image.
  func check(_ image: String, login: RegistryLogin?) throws {
    let (host, repository, reference) = Self.parts(of: ImageName.canonical(image))
    let manifest = "https://\(host)/v2/\(repository)/manifests/\(reference)"
    let password = login.map { "Basic " + Data("\($0.username):\($0.password)".utf8).base64EncodedString() }
    var answer = try get(manifest, nil)
    if answer.status == 401 {
      answer = try get(manifest, try token(for: repository, challengedBy: answer, password) ?? password)
    }
    // A registry redirects to its storage only after it has granted access.
    guard (200..<400).contains(answer.status) else {
      throw StorageError("its registry answers \(answer.status) without the provider's own credentials")
    }
  }

  /// - Returns: nil if the registry wants a password, or gives no token.
  private func token(for repository: String, challengedBy refusal: Answer, _ password: String?) throws -> String? {
    guard let challenge = refusal.text.firstMatch(of: /(?im)^www-authenticate: *bearer (.*)/)?.1,
      let realm = challenge.firstMatch(of: /realm="(https:\/\/[^"]+)"/)?.1,
      var url = URLComponents(string: String(realm)),
      // The renter chooses the registry, which must not send this worker to its neighbours.
      ImageName.isPublic("\(url.host ?? "")/"), url.host?.contains(".") == true
    else { return nil }
    let service = challenge.firstMatch(of: /service="([^"]*)"/).map {
      URLQueryItem(name: "service", value: String($0.1))
    }
    url.queryItems = [service, URLQueryItem(name: "scope", value: "repository:\(repository):pull")].compactMap(\.self)
    let body = try get(url.string ?? "", password).text.split(separator: "\r\n\r\n").last ?? ""
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    let grant = try? decoder.decode(Grant.self, from: Data(body.utf8))
    guard let token = grant?.token ?? grant?.accessToken, !token.contains(where: \.isNewline) else { return nil }
    return "Bearer " + token
  }

  private static func parts(of image: String) -> (host: String, repository: String, reference: String) {
    let registry = ImageName.registry(of: image)
    let path = image.trimmingPrefix(registry + "/")
    let end = path.firstIndex(of: "@") ?? path.firstIndex(of: ":")
    let name = String(path[..<(end ?? path.endIndex)])
    let reference = end.map { String(path[$0...].dropFirst()) } ?? "latest"
    guard registry == ImageName.dockerHub else { return (registry, name, reference) }
    return ("registry-1.docker.io", name.contains("/") ? name : "library/" + name, reference)
  }

  static func getOverHTTP(_ url: String, authorization: String?) throws -> Answer {
    guard let session = http_open(url, timeoutSeconds, maximumBytes, false) else {
      throw StorageError("its registry cannot be asked, because libcurl is not installed")
    }
    defer { http_close(session) }
    var status = 0
    var bytes: UnsafePointer<CChar>?
    var count = 0
    let header = authorization.map { "Authorization: " + $0 }
    if let problem = http_get_whole(session, acceptHeader, header, &status, &bytes, &count) {
      throw StorageError("its registry cannot be asked: \(String(cString: problem))")
    }
    let text = String(decoding: UnsafeRawBufferPointer(start: bytes, count: count), as: UTF8.self)
    return Answer(status: status, text: text)
  }
}
