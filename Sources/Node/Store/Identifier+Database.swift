import Foundation
import GRDB
import NodeCrypto

/// An id is stored as its bytes.
extension Identifier: DatabaseValueConvertible {
  public var databaseValue: DatabaseValue { Data(bytes).databaseValue }

  public static func fromDatabaseValue(_ value: DatabaseValue) -> Identifier? {
    Data.fromDatabaseValue(value).flatMap { Identifier(bytes: $0) }
  }
}
