import Foundation
import Lightning
import Market
import NodeCrypto
import Testing
import WalletKeys

@testable import LightningClient
@testable import WalletConnect

@Suite("Nostr Wallet Connect")
struct WalletSessionTests {
  private static let secret = String(repeating: "0", count: 63) + "1"
  private let now = Timestamp(milliseconds: 1_800_000_000_000)
  private let nonce = [UInt8](repeating: 7, count: 32)
  private let wallet: NostrKey
  private let uri: String

  init() throws {
    wallet = try .number(2)
    uri = "nostr+walletconnect://\(wallet.publicKey.hex)?relay=wss%3A%2F%2Frelay.example%2Fv1&secret=\(Self.secret)"
  }

  private func response(_ body: String, to id: String, by signer: NostrKey) throws -> [UInt8] {
    let client = try NostrKey.number(1)
    let cipher = try #require(NIP44Cipher(wallet, client.publicKey))
    let content = Data(cipher.encrypt(Array(body.utf8), nonce: nonce)).base64EncodedString()
    let event = NostrEvent(.response, tags: [["e", id]], content: content, by: signer, seconds: 0)
    return Array(#"["EVENT","answers",\#(json(event))]"#.utf8)
  }

  @Test("a connection string is read as wallets write it, and an error never repeats it")
  func connectionStrings() throws {
    let connection = try WalletConnection(" \(uri)&relay=ws://[::1]:7000&lud16=a@b.example\r\n")
    #expect(connection.relays.map(\.authority) == ["relay.example", "[::1]:7000"])
    #expect(connection.relays.map(\.target) == ["/v1", "/"])
    let wrong: [(String, WalletConnection.Fault)] = [
      ("", .scheme), ("https" + uri.dropFirst(19), .scheme), (String(uri.dropLast()), .secret),
      (uri.replacing("wss", with: "http"), .relay), (uri.replacing("relay.example", with: "a%0D%0Ab"), .relay),
      (uri.replacing(wallet.publicKey.hex, with: String(repeating: "f", count: 64)), .walletKey),
      (uri + String(repeating: "&a=b", count: 600), .tooLong),
    ]
    for (text, fault) in wrong { #expect(throws: fault) { try WalletConnection(text) } }
  }

  @Test("only the wallet can answer, and a repeated answer counts once")
  func answers() throws {
    var session = WalletSession(try WalletConnection(uri))
    let id = session.begin(.balance, nonce: nonce, now: now).id
    let body = #"{"result":{"balance":21999},"error":null}"#
    let forged = try response(body, to: id, by: .number(9))
    #expect(session.receive(forged) == .nothing)
    let genuine = try response(body, to: id, by: wallet)
    let altered = String(decoding: genuine, as: UTF8.self).replacing(#""created_at":0"#, with: #""created_at":1"#)
    #expect(session.receive(Array(altered.utf8)) == .nothing)
    #expect(session.receive(genuine) == .answer(id: id, .balance(satoshis: 21)))
    #expect(session.receive(genuine) == .nothing)
  }

  @Test("a request to pay expires with its deadline, and only the preimage shows that it succeeded")
  func paying() throws {
    let invoice = try LightningInvoice(Bolt11Examples.load().valid[1].text)
    let request = WalletRequest.pay(invoice, deadline: now + 30_000)
    var session = WalletSession(try WalletConnection(uri))
    #expect(session.begin(request, nonce: nonce, now: now).text.contains(#"["expiration","1800000030"]"#))
    for preimage in ["", String(repeating: "00", count: 32)] {
      let answer = WalletAnswer(to: request, json: Array(#"{"result":{"preimage":"\#(preimage)"}}"#.utf8))
      #expect(answer == .failed("its answer is malformed"))
    }
  }

  @Test("a record proves only what it does with every wallet that writes it")
  func states() throws {
    let preimage = [UInt8](repeating: 1, count: 32)
    let hash = try #require(PaymentHash(bytes: SHA256.hash(preimage)))
    let proof = #""preimage":"\#(Hex.encode(preimage))""#
    let zeros = #""preimage":"\#(String(repeating: "0", count: 64))""#
    let cases: [(WalletTransfer.Direction, String, WalletTransfer.State)] = [
      (.outgoing, proof, .settled), (.outgoing, #""state":"settled""#, .underWay),
      (.outgoing, #""settled_at":5"#, .underWay), (.outgoing, #""state":"pending""#, .underWay),
      (.outgoing, #""settled_at":5,\#(zeros)"#, .failed), (.outgoing, #""state":"failed""#, .failed),
      (.outgoing, #""state":"expired""#, .unknown), (.outgoing, #""settled_at":null"#, .unknown),
      (.incoming, #""state":"settled""#, .settled), (.incoming, #""settled_at":5,\#(proof)"#, .closed),
      (.incoming, proof, .unknown), (.incoming, #""state":"failed""#, .unknown),
    ]
    for (direction, fields, state) in cases {
      let body = #"{"result":{"type":"\#(direction)","payment_hash":"\#(hash.hex)",\#(fields)}}"#
      let expected = WalletTransfer(hash: hash, direction, state: state, time: .zero, millisatoshis: 0, description: "")
      #expect(WalletAnswer(to: .lookUp(hash), json: Array(body.utf8)) == .transfer(expected), "\(fields)")
    }
  }

  @Test("a rate is found by its path, only over TLS, and a test network has no default source")
  func rates() throws {
    let document = Data(#"{"data":{"amount":"98000.125"},"list":[1,97000.5],"zero":0}"#.utf8)
    #expect(try RateSource.rate(in: document, at: ["data", "amount"]).get().micros == 98_000_125_000)
    #expect(try RateSource.rate(in: document, at: ["list", "1"]).get().micros == 97_000_500_000)
    for path in [["zero"], ["data"], ["list", "-1"], ["missing"]] {
      #expect(throws: ConnectionFailure.self) { try RateSource.rate(in: document, at: path).get() }
    }
    #expect(RateSource("http://rates.example/#/a") == nil)
    #expect(RateSource.standard(currency: "USD", on: .regtest) == nil)
    #expect(RateSource.standard(currency: "USD", on: .mainnet)?.description == "api.coinbase.com")
  }
}
