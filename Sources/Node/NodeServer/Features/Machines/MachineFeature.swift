import Foundation
import HTTPTypes
import Hummingbird
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles
import WorkerProtocol

/// What a renter does on a machine without a shell: fetch models, move files, and restart its tool.
struct MachineFeature: NodeFeature {
  private static let sizes: ClosedRange<Int> = 0...(1 << 50)

  let rentals: RentalFeature
  let directory: DataDirectory

  func addRoutes(to routes: inout Routes) {
    routes.add(API.download) { try await download($0) }
    routes.add(API.restartRental) { request in
      // The start command itself waits for the workspace.
      let shell = try await MachineShell(rentals.rental(namedBy: request), in: directory, usesFiles: false)
      guard shell.rental.current.setup?.command != nil else {
        let name = shell.rental.name
        throw LeaseRefusal.notNow(
          "lease \(name) has no start command. To set one: p2pnode lease \(name) command 'COMMAND'")
      }
      // In the directory and with the variables of a new container's command.
      _ = try await shell.output(of: ". \(StartCommand.folder)/directory\n" + StartCommand.restart)
      return shell.rental
    }
    routes.add(API.machineFiles) { try await files(at: $0.query("path") ?? "", of: $0, onlyReads: true).entries() }
    routes.addResponse(API.machineFile) { try await send($0) }
    routes.add(API.uploadToMachine) { try await receive($0) }
  }

  private func files(at path: String, of request: RouteRequest<some Any>, onlyReads: Bool) async throws -> MachineFiles
  {
    try await MachineFiles(
      at: path, MachineShell(rentals.rental(namedBy: request), in: directory, onlyReads: onlyReads))
  }

  private func download(_ request: RouteRequest<DownloadRequest>) async throws -> DownloadStatusDocument {
    let body = try await request.body()
    let shell = try await MachineShell(rentals.rental(namedBy: request), in: directory)
    let status = try await RequestedDownload(body, shell).advance(starts: !body.follows)
    if status.path != nil, let name = shell.rental.workspace?.name {
      try await NIOThreadPool.singleton.runIfActive { try WorkspaceFolder(name, in: directory).ask(to: .save) }
    }
    return status
  }

  private func send(_ request: RouteRequest<NoBody>) async throws -> Response {
    let path = try request.requiredQuery("path")
    let file = try await files(at: path, of: request, onlyReads: true)
    let (size, stamp) = try await file.version()
    let body = ResponseBody(contentLength: size) { writer in
      for start in stride(from: 0, to: size, by: MachineFiles.pieceBytes) {
        let piece = try await file.read(start..<min(size, start + MachineFiles.pieceBytes), stamp: stamp)
        try await writer.write(ByteBuffer(bytes: piece))
      }
      try await writer.finish(nil)
    }
    // A browser must not show a stranger's file as one of this node's pages.
    let name = path.split(separator: "/").last?.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
    let headers: HTTPFields = [
      .contentType: "application/octet-stream", .xContentTypeOptions: "nosniff",
      .contentDisposition: "attachment; filename*=UTF-8''\(name)",
    ]
    return Response(status: .ok, headers: headers, body: body)
  }

  private func receive(_ request: RouteRequest<RawContent>) async throws -> UploadStatusDocument {
    let file = try await files(at: request.requiredQuery("path"), of: request, onlyReads: false)
    let offset = try request.number("offset", allowed: Self.sizes) ?? 0
    let piece = try await request.http.bytes(limit: MachineFiles.pieceBytes)
    let end = offset + piece.count
    let total = try request.number("bytes", allowed: end...max(end, Self.sizes.upperBound)) ?? end
    try await file.write(piece, at: offset, ofBytes: total)
    return UploadStatusDocument(receivedBytes: Int64(end))
  }
}
