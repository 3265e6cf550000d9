import Foundation
import HTTPTypes
import Hummingbird
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles

/// Serving one of the files.
extension ResultFolder {
  private static let chunkBytes: Int = 256 << 10

  /// What the request names, and the files that it can mean.
  private static func names(in request: RouteRequest<NoBody>) throws -> (text: String, candidates: [ResultName]) {
    if let id = request.query("file") { return (id, ResultName(id: id).map { [$0] } ?? []) }
    let name = try request.requiredQuery("name")
    // Most libraries write a space as a plus sign, but curl leaves a plus sign as it is.
    let field = request.http.uri.query?.split(separator: "&").first { $0.hasPrefix("name=") }?.dropFirst("name=".count)
    let asInForm = field?.replacing("+", with: " ").removingPercentEncoding ?? name
    return (name, [asInForm, name].flatMap(ResultName.candidates))
  }

  func response(to request: RouteRequest<NoBody>, notingIn downloads: DownloadLog) throws -> Response {
    let (name, candidates) = try Self.names(in: request)
    guard let (result, file) = candidates.lazy.compactMap(self.open).first else {
      throw Problem.notFound("there is no output \"\(name.excerpt)\"")
    }
    // The pieces of a download must not come from two versions of a checkpoint.
    if let listed = request.query("modified_ms"), listed != result.modifiedMs.description {
      throw Problem.notNow(
        "The file has changed", "\(result.name.excerpt) has changed since it was listed; download it again")
    }
    let size = Int(try file.seekToEnd())
    let offset = try request.number("offset", allowed: 0...size) ?? 0
    try file.seek(toOffset: UInt64(offset))
    let body = ResponseBody(contentLength: size - offset) { writer in
      while let chunk = try await NIOThreadPool.singleton.runIfActive({ try file.read(upToCount: Self.chunkBytes) }) {
        try await writer.write(ByteBuffer(bytes: chunk))
      }
      try await NIOThreadPool.singleton.runIfActive { downloads.note(result) }
      try await writer.finish(nil)
    }
    let headers: HTTPFields = [.contentType: "application/octet-stream", .xContentTypeOptions: "nosniff"]
    return Response(status: .ok, headers: headers, body: body)
  }
}
