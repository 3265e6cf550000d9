import Market
import NodeAPI

struct TeamSettings: SettingsSection, Hashable {
  static let disk: ConfigurationKey = .live(
    "team.disk", standard: "50g", allowed: "a size up to 1000t, such as 200g",
    "How much each API token may store on the node, in uploads and in its jobs' results")
  static let keys: [ConfigurationKey] = [disk]

  let diskLimitBytes: Int64

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    diskLimitBytes = try layers.required(Self.disk) { text in
      MemoryText.parse(text).flatMap { $0 < 1 << 30 ? $0 << 20 : nil }
    }
  }
}
