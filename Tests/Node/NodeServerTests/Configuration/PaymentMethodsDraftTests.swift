import Foundation
import NodeAPI
import Testing

@testable import NodeServer

@Suite("Editing the payment methods in config.yaml")
struct PaymentMethodsDraftTests {
  private static let bank = PaymentMethodsDocument.Bank(iban: "DE89370400440532013000", holder: "Example GmbH")
  private static let address = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
  private static let contract = "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"

  /// The file and the settings that a node would read from it after the change.
  private func saved(
    _ document: PaymentMethodsDocument, over text: String?, environment: [String: String] = [:]
  ) throws -> (text: String, money: MoneySettings) {
    let directory = try SettingsDirectory(text)
    try PaymentMethodsDraft(document, source: directory.source([:], environment)).save()
    return (try ConfigurationFile.text(at: directory.file), try directory.settings().money)
  }

  private func refusal(
    _ document: PaymentMethodsDocument, over text: String? = nil, environment: [String: String] = [:]
  ) -> String {
    let error = #expect(throws: PaymentMethodsDraft.Refusal.self) {
      try saved(document, over: text, environment: environment)
    }
    return error?.description ?? ""
  }

  @Test(
    "old methods are replaced however the file spells them, and the command stays",
    arguments: [
      "pay:\n  confirm: check\n  bitcoin:\n    lightning: a@example.org\n  other: cash\n",
      "pay: {confirm: check, bitcoin.lightning: a@example.org}",
      "pay.bitcoin.lightning: a@example.org\npay.confirm: check\npay.bank: {holder: Old}\n",
      "{pay: {other: cash, confirm: check}, credit: {stranger: 1}}",
      "pay:\r\n  other: &word check\r\n  confirm: *word\r\n  bank:\r\n",
    ])
  func spellings(text: String) throws {
    let wanted = PaymentMethodsDocument(bank: Self.bank)
    let money = try saved(wanted, over: text).money
    #expect(PaymentMethodsDocument(money.policy.methods) == wanted)
    #expect(money.confirmCommand == "check")
  }

  @Test("a command of several lines keeps its blank lines")
  func longCommand() throws {
    let money = try saved(.init(other: "cash"), over: "pay:\n  confirm: |\n    one\n\n    two\n").money
    #expect(money.confirmCommand == "one\n\ntwo\n")
  }

  @Test("removing all methods removes the section, and creates no file")
  func removal() throws {
    #expect(try saved(.init(), over: "# Mine.\npay:\n  other: cash\n").text == "# Mine.\n")
    #expect(try saved(.init(), over: nil).text.isEmpty)
  }

  @Test(
    "text that looks like YAML stays text",
    arguments: [
      "x\", confirm: \"id", "{confirm: id}", "confirm: id", "*a", "&a b", "!!binary a", "null", "- a", "a # b", "|",
      #"a\nconfirm: id"#, "'", "0x10", " Zoë ",
    ])
  func quoting(text: String) throws {
    let money = try saved(.init(other: text), over: "pay: {rate_grace: 1d}").money
    #expect(money.policy.methods.map(\.address) == [text])
    #expect(money.confirmCommand == nil)
  }

  @Test("line breaks and control characters are refused", arguments: ["\n", "\r", "\u{85}", "\u{2028}", "\0"])
  func lineBreaks(separator: String) {
    #expect(refusal(.init(other: "a\(separator)  confirm: id")).hasPrefix("pay.other is"))
  }

  @Test("wrong checksums and rates without a use are refused")
  func invalid() {
    #expect(refusal(.init(bank: .init(iban: "DE88370400440532013000", holder: "A"))).hasPrefix("pay.bank.iban is"))
    let bitcoin = PaymentMethodsDocument.Bitcoin(address: "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t5")
    #expect(refusal(.init(bitcoin: bitcoin)).hasPrefix("pay.bitcoin.address "))
    let typo = Self.address.replacing("aAeb", with: "aaeb")
    let token = PaymentMethodsDocument.Token(address: typo, contract: Self.contract, chain: 1)
    #expect(refusal(.init(token: token)).hasPrefix("pay.token.address "))
    #expect(refusal(.init(bitcoin: .init(rate: "98000"))).hasPrefix("pay.bitcoin.rate "))
  }

  @Test("a token keeps its symbol and decimals only while its contract stays")
  func token() throws {
    let text =
      "pay.token: {address: '\(Self.address)', contract: '\(Self.contract)', chain: 1, symbol: DAI, decimals: 18}"
    let same = PaymentMethodsDocument.Token(address: Self.address, contract: Self.contract, chain: 1, rate: "1")
    let kept = try #require(try saved(.init(token: same), over: text).money.policy.methods.first)
    #expect(kept.currency == "DAI" && kept.decimals == 18)
    let other = PaymentMethodsDocument.Token(address: Self.contract, contract: Self.address, chain: 1)
    let new = try #require(try saved(.init(token: other), over: text).money.policy.methods.first)
    #expect(new.currency == "USDC" && new.decimals == 6)
  }

  @Test("a variable is an obstacle only if it contradicts the request")
  func variable() throws {
    let environment = ["P2PNODE_PAY_OTHER": "cash"]
    #expect(refusal(.init(bank: Self.bank), environment: environment).contains("Unset P2PNODE_PAY_OTHER"))
    let agreeing = try saved(.init(bank: Self.bank, other: "cash"), over: nil, environment: environment)
    #expect(agreeing.money.policy.methods.count == 2)
  }

  @Test("an error elsewhere in the file is reported, but a wrong method can be replaced")
  func brokenFile() throws {
    #expect(refusal(.init(other: "cash"), over: "credit: {stranger: much}").contains("credit.stranger"))
    #expect(try saved(.init(other: "cash"), over: "pay: {bank: {iban: DE00}}").money.policy.methods.count == 1)
  }
}
