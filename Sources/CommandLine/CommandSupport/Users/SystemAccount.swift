import Foundation
import SystemPackage

/// A user of this machine.
package struct SystemAccount: Equatable {
  package let name: String
  package let userID: uid_t
  package let groupID: gid_t
  package let home: String

  /// Nil if the machine has no such user.
  package init?(userID: uid_t) {
    guard let entry = getpwuid(userID)?.pointee else { return nil }
    name = String(cString: entry.pw_name)
    self.userID = userID
    groupID = entry.pw_gid
    home = String(cString: entry.pw_dir)
  }

  /// The user who has typed `sudo`.
  package static var sudoUser: SystemAccount? {
    guard let text = ProcessInfo.processInfo.environment["SUDO_UID"], let userID = uid_t(text) else { return nil }
    return SystemAccount(userID: userID)
  }

  package var groupName: String? { getgrgid(groupID).map { String(cString: $0.pointee.gr_name) } }

  /// Runs `body` with this user's rights instead of root's. New files then belong to the user, and a link in the user's
  /// folders cannot lead root to somebody else's files. It affects every thread of the process.
  package func acting<Value>(_ body: () throws -> Value) throws -> Value {
    let formerUser = geteuid()
    let formerGroup = getegid()
    guard formerUser != userID else { return try body() }
    defer { precondition(seteuid(formerUser) == 0 && setegid(formerGroup) == 0, "root's rights are not restored") }
    guard setegid(groupID) == 0, seteuid(userID) == 0 else {
      throw CommandFailure("cannot act as the user \(name): \(Errno(rawValue: errno))")
    }
    return try body()
  }
}
