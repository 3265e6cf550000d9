import NIOHTTP1
import NodeAPI

extension NodeClient {
  /// The jobs that were launched from the node's directory, newest first: `GET /v1/jobs`.
  public func jobs() async throws(NodeClientError) -> [JobDocument] {
    let document: JobsDocument = try await get("/v1/jobs")
    return document.jobs
  }

  /// The end of a job's log: `GET /v1/jobs/{id}/log`.
  public func log(ofJob id: String) async throws(NodeClientError) -> String {
    String(decoding: try await send(.GET, "/v1/jobs/\(Self.percentEncoded(id))/log"), as: UTF8.self)
  }
}
