import Market
import Testing

@Suite("A sorted index")
struct SortedIndexTests {
  @Test("it answers as a sorted array does, while it grows over many blocks and shrinks to nothing")
  func model() {
    var generator = SplitMix64(seed: 1)
    var index = SortedIndex<Int>()
    var model: Set<Int> = []
    func check() {
      let sorted = model.sorted()
      #expect(Array(index.descending()) == sorted.reversed())
      for bound in [-1, 0, 700, 1999, 2000] + sorted.prefix(1) + sorted.suffix(1) {
        #expect(Array(index.ascending(from: bound)) == sorted.filter { $0 >= bound })
        #expect(Array(index.descending(below: bound)) == sorted.filter { $0 < bound }.reversed())
      }
    }
    for step in 0..<4000 {
      let element = Int.random(in: 0..<2000, using: &generator)
      index.insert(element)
      model.insert(element)
      if step.isMultiple(of: 500) { check() }
    }
    for (step, element) in (0..<2000).shuffled(using: &generator).enumerated() {
      index.remove(element)
      model.remove(element)
      if step.isMultiple(of: 250) { check() }
    }
    check()
  }
}
