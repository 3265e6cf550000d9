import CHTTP
import Foundation
import Lightning
import Market

/// Where a node gets the value of a bitcoin from.
package enum RateSource: Hashable, Sendable, CustomStringConvertible {
  case fixed(BitcoinRate)
  /// A JSON document, and the names and indexes that lead to the rate in it.
  case server(URL, path: [String])

  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  private static let timeoutSeconds = 10
  private static let maximumBytes = 1 << 20
  private static let loopbackHosts = ["localhost", "127.0.0.1", "::1"]

  /// Reads an amount, or a URL whose fragment is a JSON pointer, such as `https://rates.example/btc#/data/amount`.
  package init?(_ text: String) {
    if let rate = Market.Decimal.parse(text).flatMap(BitcoinRate.init) {
      self = .fixed(rate)
      return
    }
    guard var parts = URLComponents(string: text), let host = parts.host,
      parts.scheme == "https" || (parts.scheme == "http" && Self.loopbackHosts.contains(host))
    else { return nil }
    let path = (parts.fragment ?? "").split(separator: "/").map(String.init)
    parts.fragment = nil
    guard let url = parts.url else { return nil }
    self = .server(url, path: path)
  }

  /// The source for an owner who has named none. Test networks have no price, and contact nobody.
  package static func standard(currency: String, on network: BitcoinNetwork) -> RateSource? {
    guard currency != "BTC" else { return RateSource("1") }
    return network == .mainnet
      ? RateSource("https://api.coinbase.com/v2/prices/BTC-\(currency)/spot#/data/amount") : nil
  }

  /// The URL may contain a key, so only its host is shown.
  package var description: String {
    switch self {
    case .fixed: "your settings"
    case .server(let url, _): url.host() ?? ""
    }
  }

  package func read() async -> Result<BitcoinRate, Failure> {
    switch self {
    case .fixed(let rate): return .success(rate)
    case .server(let url, let path):
      return await withCheckedContinuation { continuation in
        DispatchQueue.global().async {
          continuation.resume(returning: Self.fetch(url).flatMap { Self.rate(in: $0, at: path) })
        }
      }
    }
  }

  private static func fetch(_ url: URL) -> Result<Data, Failure> {
    let isLoopback = loopbackHosts.contains(url.host() ?? "")
    guard let session = http_open(url.absoluteString, timeoutSeconds, maximumBytes, isLoopback) else {
      return .failure(Failure(description: "libcurl is not installed; get it with: apt install libcurl4"))
    }
    defer { http_close(session) }
    var status = 0
    var answer: UnsafePointer<CChar>?
    var count = 0
    if let reason = http_request(session, nil, &status, &answer, &count) {
      return .failure(Failure(description: String(cString: reason)))
    }
    guard status == 200, let answer else { return .failure(Failure(description: "it answered with HTTP \(status)")) }
    return .success(Data(bytes: answer, count: count))
  }

  static func rate(in json: Data, at path: [String]) -> Result<BitcoinRate, Failure> {
    var value = try? JSONSerialization.jsonObject(with: json, options: .fragmentsAllowed)
    for name in path {
      let element = Int(name).flatMap { index in index < 0 ? nil : (value as? [Any])?.dropFirst(index).first }
      value = (value as? [String: Any])?[name] ?? element
    }
    let number = (value as? String).flatMap(Double.init) ?? (value as? NSNumber)?.doubleValue
    let micros = number.flatMap { Int64(exactly: ($0 * Double(Market.Decimal.microsPerUnit)).rounded()) }
    guard let rate = micros.flatMap(BitcoinRate.init) else {
      return .failure(Failure(description: "its answer has no positive number at /\(path.joined(separator: "/"))"))
    }
    return .success(rate)
  }
}
