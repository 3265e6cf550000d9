import Files
import Foundation
import NodeAPI
import SystemPackage
import WorkerProtocol

/// The user's own files for `ssh`, in `~/.ssh`.
package struct SSHUserFiles {
  /// The most bytes that are read of a file.
  static let maximumBytes = 1 << 20
  /// The line that makes `ssh` read the hosts. A relative path is one in `~/.ssh`.
  static let include = "Include \(hostsName)"
  private static let hostsName = "p2pnode_hosts"

  private let directory: String

  /// The files below a home directory.
  package init(home: String) { directory = home + "/.ssh" }

  /// The file of the hosts `lease-*`.
  var hosts: String { directory + "/" + Self.hostsName }
  /// The user's configuration.
  var configuration: String { directory + "/config" }

  /// The user's public keys, by the names of their files.
  package func publicKeys() -> [SSHPublicKey] {
    let names = ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).sorted()
    return names.filter { $0.hasSuffix(".pub") }.flatMap { (try? Self.keys(in: "\(directory)/\($0)")) ?? [] }
  }

  /// The public keys in a file, a line each.
  static func keys(in path: String) throws(SSHSetupError) -> [SSHPublicKey] {
    let lines = PlainText.string(try read(path)).split(whereSeparator: \.isNewline)
    let keys = lines.compactMap { SSHPublicKey(String($0)) }
    guard !keys.isEmpty else { throw .noKey(path) }
    return keys
  }

  private static func read(_ path: String) throws(SSHSetupError) -> [UInt8] {
    do { return try WholeFile.read(path, limit: maximumBytes) } catch { throw .file(error.description) }
  }

  /// Writes the hosts to their file.
  func write(_ hosts: SSHHosts) throws(SSHSetupError) {
    guard mkdir(directory, 0o700) == 0 || errno == EEXIST else {
      throw .file("cannot create \(directory): \(Errno(rawValue: errno))")
    }
    if access(self.hosts, F_OK) == 0, try !Self.read(self.hosts).starts(with: SSHHosts.mark.utf8) {
      throw .taken(self.hosts)
    }
    do { try WholeFile.replace(self.hosts, with: "\(SSHHosts.mark)\n\(hosts.text)") } catch { throw .file("\(error)") }
  }

  /// Whether the hosts were written by a version that did not turn forwarding off.
  var hostsAllowForwarding: Bool { hostsWithoutForwardingOptions != nil }

  /// Turns forwarding off in hosts that an earlier version wrote. They keep the node that they belong to.
  func disableForwarding() throws(SSHSetupError) {
    guard let text = hostsWithoutForwardingOptions else { return }
    let updated = text + (text.hasSuffix("\n") ? "" : "\n") + SSHHosts.lines(SSHHosts.noForwarding)
    do { try WholeFile.replace(hosts, with: updated) } catch {
      throw .file("ForwardAgent no and ForwardX11 no could not be added to \(hosts): \(error)")
    }
  }

  private var hostsWithoutForwardingOptions: String? {
    guard let bytes = try? Self.read(hosts) else { return nil }
    let text = String(decoding: bytes, as: UTF8.self)
    return text.hasPrefix(SSHHosts.mark) && !text.contains(SSHHosts.lines(SSHHosts.noForwarding)) ? text : nil
  }

  /// Makes the user's configuration include the hosts.
  ///
  /// - Returns: why the file was left as it is; nil when it includes them.
  func includeHosts() -> String? {
    let names = [Self.hostsName, "~/.ssh/\(Self.hostsName)", hosts]
    return SSHConfigurationFile(path: configuration).add(Self.include, unless: names)
  }
}
