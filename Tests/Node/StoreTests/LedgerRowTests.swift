import Store
import TestFiles
import Testing

@Suite("rows of the ledger")
struct LedgerRowTests {
  @Test("the last value of each row is there after closing and opening, and a deleted row is not")
  func roundTrip() throws {
    try inTemporaryDirectory { directory in
      let rows = [(1, 1), (1, 2), (2, 1)].map { LedgerRow(kind: $0, key: [$1], bytes: [9]) }
      let changes = [LedgerRow(kind: 1, key: [1], bytes: [3, 4]), LedgerRow(kind: 1, key: [2], bytes: nil)]
      let first = try EntryStore(in: directory)
      try first.append([], records: [.ledger(rows)])
      try first.append([entry(1, 1)], records: [.ledger(changes)])
      try first.close()
      #expect(try EntryStore(in: directory).ledgerRows() == [changes[0], rows[2]])
    }
  }
}
