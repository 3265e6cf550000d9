import Foundation
import Logging
import Market
import Testing

@testable import NodeServer

@Suite("The configuration")
struct ConfigurationTests {
  /// One setting with a value in each layer that can have it.
  struct Layered: Sendable, CustomTestStringConvertible {
    let key: ConfigurationKey
    let flag: [String]?
    let variable: String
    let line: String
    /// The resulting values from the flag, the variable, the file and the default.
    let texts: [[String]]

    var testDescription: String { key.name }
  }

  static let layered = [
    Layered(
      key: .listen, flag: ["127.0.0.1:1"], variable: "127.0.0.1:2", line: "listen: 127.0.0.1:3",
      texts: [["127.0.0.1:1"], ["127.0.0.1:2"], ["127.0.0.1:3"], []]),
    Layered(
      key: .advertise, flag: ["a.example"], variable: "b.example", line: "advertise: c.example",
      texts: [["a.example"], ["b.example"], ["c.example"], []]),
    Layered(
      key: .peers, flag: ["a:1", "b:2"], variable: "c:3,d:4", line: "peers: [e:5, f:6]",
      texts: [["a:1", "b:2"], ["c:3", "d:4"], ["e:5", "f:6"], []]),
    Layered(
      key: .keepHistory, flag: ["false"], variable: "true", line: "keep_history: true",
      texts: [["false"], ["true"], ["true"], ["false"]]),
    Layered(
      key: .http, flag: ["127.0.0.1:1"], variable: "127.0.0.1:2", line: "http: 127.0.0.1:3",
      texts: [["127.0.0.1:1"], ["127.0.0.1:2"], ["127.0.0.1:3"], []]),
    Layered(
      key: .httpAllowRemote, flag: ["false"], variable: "true", line: "http_allow_remote: true",
      texts: [["false"], ["true"], ["true"], ["false"]]),
    Layered(
      key: .httpNames, flag: ["a:1"], variable: "b:2,c:3", line: "http_names: [d:4]",
      texts: [["a:1"], ["b:2", "c:3"], ["d:4"], []]),
    Layered(
      key: .logLevel, flag: ["debug"], variable: "info", line: "log_level: error",
      texts: [["debug"], ["info"], ["error"], ["notice"]]),
    Layered(
      key: .logFormat, flag: ["human"], variable: "json", line: "log_format: human",
      texts: [["human"], ["json"], ["human"], ["auto"]]),
    Layered(
      key: .acceptOffers, flag: nil, variable: "false", line: "offers: {accept: false}",
      texts: [[], ["false"], ["false"], ["true"]]),
    Layered(
      key: .minimumPrice.forClass("h100-sxm-80g"), flag: nil, variable: "2.10",
      line: "offers:\n  minimum_price:\n    h100-sxm-80g: 1.80", texts: [[], ["2.10"], ["1.80"], []]),
    Layered(
      key: .maximumOpenGPUs, flag: nil, variable: "8", line: "offers:\n  maximum_open_gpus: 16",
      texts: [[], ["8"], ["16"], []]),
    Layered(
      key: .attribute(.region), flag: nil, variable: "EU-FR", line: "offers:\n  attributes:\n    region: NA",
      texts: [[], ["EU-FR"], ["NA"], []]),
  ]

  @Test("every renter gets a link and streams, whichever side dials")
  func renters() throws {
    let settings = try SettingsDirectory("renters: 1000").settings()
    let (views, direct) = (settings.gossip.views, settings.gossip.direct)
    #expect(direct.maximumInbound == 1000 && direct.maximumWanted > 1000)
    #expect(views.maximumConnections - views.reservedConnections > 1000 + views.inboundLimit)
    #expect(settings.transport.maximumConnections > views.maximumConnections)
    #expect(settings.transport.maximumStreams > 2 * 1000)
  }

  @Test("a flag overrides a variable, a variable config.yaml, and that the default", arguments: layered)
  func precedence(_ layered: Layered) throws {
    let directory = try SettingsDirectory(layered.line)
    let flags = layered.flag.map { [layered.key.name: $0] } ?? [:]
    let variables = [layered.key.variable: layered.variable]
    let file = "\(directory.file), line \(layered.line.split(separator: "\n").count)"

    func entry(
      _ flags: [String: [String]], _ variables: [String: String]
    ) throws -> (texts: [String], from: ConfigurationLayer?, location: String?) {
      let entry = try directory.source(flags, variables).layers()[layered.key]
      return (entry?.texts ?? [], entry?.layer, entry?.location)
    }
    if layered.flag != nil {
      #expect(try entry(flags, variables) == (layered.texts[0], .flag, layered.key.flag))
    }
    #expect(try entry([:], variables) == (layered.texts[1], .environment, layered.key.variable))
    #expect(try entry([:], [:]) == (layered.texts[2], .file, file))
    try FileManager.default.removeItem(atPath: directory.file)
    let standard: ConfigurationLayer? = layered.texts[3].isEmpty ? nil : .standard
    #expect(try entry([:], [:]) == (layered.texts[3], standard, nil))
  }

  @Test("the names of flags and variables follow from the keys")
  func names() {
    #expect(ConfigurationKey.keepHistory.flag == "--keep-history")
    #expect(ConfigurationKey.peers.flag == "--peer")
    #expect(ConfigurationKey.attribute(.number(.watts)).variable == "P2PNODE_OFFERS_ATTRIBUTES_WATTS_PER_GPU")
    #expect(
      ConfigurationKey.minimumPrice.forClass("h100-sxm-80g").variable == "P2PNODE_OFFERS_MINIMUM_PRICE_H100_SXM_80G")
  }

  @Test("settings are read into typed values")
  func settings() throws {
    let directory = try SettingsDirectory(
      """
      listen: "[::1]:47100"
      log_level: trace
      offers:
        accept: false
        minimum_price:
          a100-sxm-80g: 1.2
        maximum_open_gpus: 0
        attributes:
          region: EU-FR
          watts_per_gpu: 650
      """)
    let settings = try directory.source().settings()
    #expect(settings.listen == HostPort(host: "::1", port: 47100))
    #expect(settings.logLevel == .trace)
    #expect(settings.logFormat == nil)
    #expect(!settings.offers.acceptsOffers)
    #expect(settings.offers.minimumPrices == [GPUClassIndex(5): Price(micros: 1_200_000)])
    #expect(settings.offers.maximumOpenGPUs == 0)
    #expect(settings.offers.attributes == Attributes(region: "EU-FR", numbers: [.watts: 650]))
  }

  @Test("an unknown region or interconnect in a file holds, with a warning; a country gets its continent")
  func warnings() throws {
    func settings(region: String, interconnect: String) throws -> NodeSettings {
      let text = "offers:\n  attributes:\n    region: \(region)\n    interconnect: \(interconnect)"
      return try SettingsDirectory(text).settings()
    }
    let old = try settings(region: "ZZ", interconnect: "nvlnk")
    #expect(old.offers.attributes == Attributes(region: "ZZ", interconnect: "nvlnk"))
    #expect(
      old.warnings.map { String($0.prefix(30)) } == [
        "offers.attributes.region: regi", "offers.attributes.interconnect",
      ])
    let known = try settings(region: "FR", interconnect: "nvlink")
    #expect(known.offers.attributes.region == "EU-FR" && known.warnings.isEmpty)
  }

  @Test(
    "an empty file, one with only comments and an empty section change nothing", arguments: ["", "# x\n", "offers:\n"])
  func empty(_ text: String) throws {
    let settings = try SettingsDirectory(text).settings()
    #expect(settings == (try SettingsDirectory().settings()))
  }

  @Test("a file means the same however an editor has saved it")
  func savedByEditor() throws {
    let text = "log_level: info\npeers:\n- 127.0.0.1:47100\noffers: {minimum_price: {h100-sxm-80g: 2.10}}\n"
    let expected = try SettingsDirectory(text).settings()
    #expect(expected.logLevel == .info && expected.peers.count == 1 && expected.offers.minimumPrices.count == 1)
    let windows = text.replacing("\n", with: "\r\n")
    let utf16 = ("\u{FEFF}" + windows).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let dashes = text.replacing("-", with: "–")
    for form in [Array("\u{FEFF}\(text)".utf8), Array(windows.utf8), utf16, Array(dashes.utf8)] {
      let directory = try SettingsDirectory()
      try Data(form).write(to: URL(fileURLWithPath: directory.file))
      #expect(try directory.settings() == expected)
    }
  }

  @Test("aliases can be used, but not so many that a small file means a huge one")
  func aliases() throws {
    let few = try SettingsDirectory("peers: &all [a:1]\nhttp_names: *all").settings()
    #expect(few.httpNames == few.peers && few.peers.count == 1)
    let level = { (index: Int) in
      "? &a\(index) [\(Array(repeating: "*a\(index - 1)", count: 9).joined(separator: ","))]\n: 1\n"
    }
    let bomb = try SettingsDirectory("? &a0 [x]\n: 1\n" + (1...8).map(level).joined())
    let error = #expect(throws: ConfigurationError.self) { try bomb.settings() }
    #expect(error?.description.contains("has 72 YAML aliases (*name); allowed: at most 24") == true)
    _ = try SettingsDirectory(String(repeating: "# *a* and *b*\n", count: 20)).settings()
  }

  /// A file, and the error about it after the file's path.
  static let badFiles: [(text: String, error: String)] = [
    ("lisen: 127.0.0.1:1", ", line 1: \"lisen\" is not a setting; did you mean listen?"),
    ("zzzzzz: 1", ", line 1: \"zzzzzz\" is not a setting. Allowed: "),
    (
      "listen: 127.0.0.1:1\n\noffers:\n  atributes:\n    region: EU\n",
      ", line 4: \"offers.atributes\" is not a setting"
    ),
    (
      "offers:\n  minimum_price:\n    h100-sxm-80: 2.10",
      ", line 3: \"offers.minimum_price.h100-sxm-80\" is not a setting; did you mean "
        + "offers.minimum_price.h100-sxm-80g?"
    ),
    (
      "log_level: loud",
      ", line 1: log_level is \"loud\"; allowed: trace, debug, info, notice, warning, error, critical"
    ),
    ("log_format: xml", ", line 1: log_format is \"xml\"; allowed: auto, human, json"),
    ("keep_history: yes", ", line 1: keep_history is \"yes\"; allowed: true or false"),
    ("listen: 127.0.0.1", ", line 1: listen is \"127.0.0.1\"; allowed: HOST:PORT, such as 127.0.0.1:47100"),
    ("peers: [a:1, b]", ", line 1: peers is \"b\"; allowed: a list of HOST:PORT"),
    ("peers: a:1", ", line 1: peers must be a list; allowed: a list of HOST:PORT"),
    ("listen: [a:1]", ", line 1: listen must be one value; allowed: HOST:PORT"),
    ("advertise: a b", ", line 1: advertise is \"a b\"; allowed: a host name or an address without a port"),
    ("offers: none", ", line 1: offers must be a section of keys and values"),
    (
      "offers:\n  maximum_open_gpus: -1", ", line 2: offers.maximum_open_gpus is \"-1\"; allowed: 0 to 2147483647"
    ),
    (
      "offers:\n  minimum_price:\n    h100-sxm-80g: 2.105",
      ", line 3: offers.minimum_price.h100-sxm-80g is \"2.105\"; allowed: 0.01 to 1000.00 USD per GPU-hour in "
        + "multiples of 0.01"
    ),
    (
      "offers:\n  attributes:\n    region: Europe",
      ", line 3: offers.attributes.region is \"Europe\"; allowed: CONTINENT or CONTINENT-COUNTRY in capitals"
    ),
    (
      "offers:\n  attributes:\n    gco2_per_kwh: 0",
      ", line 3: offers.attributes.gco2_per_kwh is \"0\"; allowed: 1 to 4294967295"
    ),
    ("- listen", " is not a valid configuration file: it has to be lines of \"key: value\""),
    ("listen: \"127", " is not a valid configuration file: line "),
    ("listen: a: b", " is not a valid configuration file: line 1, column 10: mapping values are not allowed"),
  ]

  @Test("an error in a file names the line, the nearest key and the allowed values", arguments: badFiles)
  func badFile(_ text: String, _ error: String) throws {
    let directory = try SettingsDirectory(text)
    let thrown = #expect(throws: ConfigurationError.self) { try directory.source().settings() }
    let description = thrown?.description ?? ""
    #expect(description.contains(directory.file + error), "\(description)")
  }

  @Test("the brief error about an unknown setting does not list all settings")
  func briefError() throws {
    let directory = try SettingsDirectory("zzzzzz: 1")
    let thrown = #expect(throws: ConfigurationError.self) { try directory.settings() }
    #expect(thrown?.brief == "\(directory.file), line 1: \"zzzzzz\" is not a setting.")
  }

  @Test("an error in a flag or a variable names it as it was typed")
  func badWords() throws {
    let directory = try SettingsDirectory("log_level: info")
    func error(_ flags: [String: [String]], _ variables: [String: String] = [:]) -> String? {
      #expect(throws: ConfigurationError.self) { try directory.source(flags, variables).settings() }?.description
    }
    #expect(
      error(["log_level": ["loud"]])
        == "--log-level is \"loud\"; allowed: trace, debug, info, notice, warning, error, critical")
    #expect(error([:], ["P2PNODE_KEEP_HISTORY": "1"]) == "P2PNODE_KEEP_HISTORY is \"1\"; allowed: true or false")
    #expect(error([:], ["P2PNODE_PEERS": "a:1,b"]) == "P2PNODE_PEERS is \"b\"; allowed: a list of HOST:PORT")
    let unknown = error([:], ["P2PNODE_LOG_LEVL": "info"]) ?? ""
    #expect(unknown == "the environment: \"P2PNODE_LOG_LEVL\" is not a setting; did you mean P2PNODE_LOG_LEVEL?")
  }

  @Test("variables of other programs are ignored")
  func otherVariables() throws {
    let environment = [
      "P2PNODE_DATA": "x", "P2PNODE_PASSPHRASE": "x", "P2PNODE_WARNINGS_AS_ERRORS": "1", "P2PNODE_BINARY": "x",
      "P2PNODE_ONLY": "core", "P2PNODE_LISTEN": "",
    ]
    #expect(try SettingsDirectory().source([:], environment).settings() == SettingsDirectory().settings())
  }
}
