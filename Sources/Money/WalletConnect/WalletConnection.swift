import Foundation
import NodeCrypto
import WalletKeys

/// A Nostr Wallet Connect string (NIP-47): where a wallet listens, and the key that it obeys.
package struct WalletConnection: Sendable {
  /// Why a text is not a connection string. It never repeats the text, which may hold a secret.
  package enum Fault: Error, Equatable, CustomStringConvertible {
    case tooLong, scheme, walletKey, secret, relay

    package var description: String {
      switch self {
      case .tooLong: "the connection string is longer than \(maximumBytes) bytes"
      case .scheme: "the connection string must be one line that starts with nostr+walletconnect://"
      case .walletKey: "the connection string has no valid wallet key; copy all of it again"
      case .secret: "the connection string has no valid secret; copy all of it again"
      case .relay: "the connection string names no wss:// or ws:// relay; copy all of it again"
      }
    }
  }

  package static let maximumBytes = 2048

  /// At least one.
  package let relays: [RelayAddress]
  let wallet: NostrPublicKey
  let key: NostrKey
  let nip04: NIP04Cipher
  let nip44: NIP44Cipher

  package init(_ text: String) throws(Fault) {
    guard text.utf8.count <= Self.maximumBytes else { throw .tooLong }
    let line = text.trimmingCharacters(in: .whitespacesAndNewlines)
    // Wallets differ in what they escape, and `URLComponents` would escape all of it again for one such character.
    guard let parts = line.wholeMatch(of: #/(?i)nostr\+?walletconnect:(?://)?([^\s?/]*)/?\??(\S*)/#) else {
      throw .scheme
    }
    func values(of name: String) -> [String] {
      let pairs = parts.2.split(separator: "&").filter { $0.hasPrefix("\(name)=") }
      return pairs.compactMap { $0.dropFirst(name.count + 1).removingPercentEncoding }
    }

    guard let wallet = NostrPublicKey(hex: parts.1.lowercased()) else { throw .walletKey }
    guard var secret = values(of: "secret").first.flatMap({ Hex.decode($0.lowercased()) }),
      let key = NostrKey(secret: SecretBytes(moving: &secret))
    else { throw .secret }
    guard let nip04 = NIP04Cipher(key, wallet), let nip44 = NIP44Cipher(key, wallet) else { throw .walletKey }
    relays = values(of: "relay").compactMap(RelayAddress.init)
    guard !relays.isEmpty else { throw .relay }
    self.wallet = wallet
    self.key = key
    self.nip04 = nip04
    self.nip44 = nip44
  }
}

/// The WebSocket address of a Nostr relay.
package struct RelayAddress: Hashable, Sendable {
  /// A name, or an IP address without brackets.
  package let host: String
  /// The server, as an HTTP client names it.
  package let origin: URL
  /// The path with its query.
  package let target: String
  /// The value of the `Host` header.
  package let authority: String

  init?(_ text: String) {
    guard let parts = URLComponents(string: text), ["ws", "wss"].contains(parts.scheme), let name = parts.encodedHost,
      !name.isEmpty, name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._:[]".contains($0)) })
    else { return nil }
    let (scheme, usualPort) = parts.scheme == "wss" ? ("https", 443) : ("http", 80)
    let port = parts.port ?? usualPort
    authority = port == usualPort ? name : "\(name):\(port)"
    guard (1...65_535).contains(port), let origin = URL(string: "\(scheme)://\(authority)") else { return nil }
    self.origin = origin
    host = name.trimmingCharacters(in: ["[", "]"])
    let path = parts.percentEncodedPath.isEmpty ? "/" : parts.percentEncodedPath
    target = path + (parts.percentEncodedQuery.map { "?" + $0 } ?? "")
  }
}
