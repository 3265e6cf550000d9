import MarketFiles

/// Chooses the machines of a small market from the real listings.
enum Listings {
  private static let sizes: ClosedRange<Int64> = 2...4

  /// One machine for each provider, of the classes that are listed most often. Every third provider has the commonest
  /// class, so that some of them compete.
  static func machines(forProviders count: Int, among offers: [MachineOffer]) -> [MachineOffer] {
    let small = offers.filter { sizes.contains($0.gpus) }
    let byClass = Dictionary(grouping: small.isEmpty ? offers : small, by: \.gpuClass)
    let classes = byClass.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }.map(\.value)
    var taken = [Int](repeating: 0, count: classes.count)
    return (0..<count).map { provider in
      let rank = provider.isMultiple(of: 3) ? 0 : (provider - provider / 3) % classes.count
      // From both ends of the list in turn, since neighbours tend to have the same size and price.
      let listed = classes[rank]
      let step = taken[rank] / 2 % listed.count
      let machine = taken[rank].isMultiple(of: 2) ? listed[listed.count - 1 - step] : listed[step]
      taken[rank] += 1
      return machine
    }
  }
}
