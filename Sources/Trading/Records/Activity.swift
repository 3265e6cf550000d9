/// Which leases or claims need attention, so that periodic work never looks at the finished ones.
package struct Activity<ID: Hashable & Sendable>: Sendable {
  /// Those that have not been retired since their last change.
  package private(set) var live: Set<ID> = []
  private var changed: Set<ID> = []

  package init() {}

  package mutating func noteChange(of ids: some Collection<ID>) {
    live.formUnion(ids)
    changed.formUnion(ids)
  }

  /// Retiring counts as a change, because time alone may have brought about the final state.
  package mutating func retire(_ ids: some Collection<ID>) {
    // Unlike removing, filtering shrinks the storage that each later walk scans.
    let retired = Set(ids)
    live = live.filter { !retired.contains($0) }
    changed.formUnion(retired)
  }

  package mutating func takeChanged() -> Set<ID> { exchange(&changed, with: []) }
}
