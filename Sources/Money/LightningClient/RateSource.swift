import Foundation
import Lightning
import Market

/// Where a node gets the value of a bitcoin from.
package enum RateSource: Hashable, Sendable, CustomStringConvertible {
  case fixed(BitcoinRate)
  /// A JSON document, and the names and indexes that lead to the rate in it.
  case server(URL, path: [String])

  /// Reads an amount, or a URL whose fragment is a JSON pointer, such as `https://rates.example/btc#/data/amount`.
  package init?(_ text: String) {
    if let rate = Market.Decimal.parse(text).flatMap(BitcoinRate.init) {
      self = .fixed(rate)
      return
    }
    guard var parts = URLComponents(string: text), parts.host != nil else { return nil }
    let path = (parts.fragment ?? "").split(separator: "/").map(String.init)
    parts.fragment = nil
    guard let url = parts.url, url.scheme == "https" || (url.scheme == "http" && url.isLoopback) else { return nil }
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

  package func read() async -> Result<BitcoinRate, ConnectionFailure> {
    switch self {
    case .fixed(let rate): return .success(rate)
    case .server(let url, let path):
      return await withCheckedContinuation { continuation in
        DispatchQueue.global().async {
          let answer = Result { () throws(ConnectionFailure) in try CurlSession(url).get() }
          continuation.resume(returning: answer.flatMap { Self.rate(in: $0, at: path) })
        }
      }
    }
  }

  static func rate(in json: Data, at path: [String]) -> Result<BitcoinRate, ConnectionFailure> {
    var value = try? JSONSerialization.jsonObject(with: json, options: .fragmentsAllowed)
    for name in path {
      let element = Int(name).flatMap { index in index < 0 ? nil : (value as? [Any])?.dropFirst(index).first }
      value = (value as? [String: Any])?[name] ?? element
    }
    let number = (value as? String).flatMap(Double.init) ?? (value as? NSNumber)?.doubleValue
    let micros = number.flatMap { Int64(exactly: ($0 * Double(Market.Decimal.microsPerUnit)).rounded()) }
    guard let rate = micros.flatMap(BitcoinRate.init) else {
      return .failure(
        ConnectionFailure(description: "its answer has no positive number at /\(path.joined(separator: "/"))"))
    }
    return .success(rate)
  }
}
