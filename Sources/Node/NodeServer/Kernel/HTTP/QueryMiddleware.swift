import Dashboard
import Foundation
import HTTPTypes
import Hummingbird

/// Names the query parameters that the API's description does not know. They are not refused, since clients may rely on
/// their being ignored.
struct QueryMiddleware<Context: RequestContext>: RouterMiddleware {
  func handle(_ request: Request, context: Context, next: (Request, Context) async throws -> Response) async throws
    -> Response
  {
    var response = try await next(request, context)
    guard request.uri.query != nil,
      let operation = context.endpointPath.flatMap({ Description.own?.paths[$0]?[request.method.rawValue.lowercased()] }
      )
    else { return response }
    let known = (operation.parameters ?? []).filter { $0.in == "query" }.map(\.name)
    let unknown = request.uri.queryParameters.map { String($0.key) }.filter { !known.contains($0) }
    guard !unknown.isEmpty else { return response }
    let names = unknown.prefix(8).compactMap {
      String($0.unicodeScalars.prefix(40)).addingPercentEncoding(withAllowedCharacters: .urlQueryAllowed)
    }
    let allowed = known.isEmpty ? "none" : known.joined(separator: ", ")
    response.headers[.warning] =
      "299 p2pnode \"unknown query parameter \(names.joined(separator: ", ")); allowed: \(allowed)\""
    return response
  }
}

private struct Description: Decodable {
  struct Parameter: Decodable { let name, `in`: String }
  struct Operation: Decodable { let parameters: [Parameter]? }

  static let own = DashboardSite.file(at: "/openapi.json").flatMap {
    try? JSONDecoder().decode(Description.self, from: Data($0.bytes))
  }

  let paths: [String: [String: Operation]]
}
