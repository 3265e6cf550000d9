/// The names and roles of a testnet's nodes. The first half sell, and the first of the others is the console's.
struct Cast: Sendable {
  private static let providerNames: [String] = ["harbor", "summit", "meadow", "canyon", "glacier", "prairie"]
  private static let renterNames: [String] = ["you", "lab", "studio", "startup", "campus", "clinic"]

  let count: Int

  var providerCount: Int { count / 2 }

  func role(of number: Int) -> TestnetNode.Role { number <= providerCount ? .provider : .renter }

  func name(of number: Int) -> String {
    let isProvider = role(of: number) == .provider
    let names = isProvider ? Self.providerNames : Self.renterNames
    let index = number - 1 - (isProvider ? 0 : providerCount)
    return index < names.count ? names[index] : "node-\(number)"
  }
}
