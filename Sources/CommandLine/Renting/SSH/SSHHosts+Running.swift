import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeConsole
import NodeFiles
import Programs
import SystemPackage

/// Running `ssh` for the person at the terminal.
extension SSHHosts {
  /// Runs `ssh` with the user's words, and exits with its status. A shell on a terminal and tunnels come back after a lost
  /// connection; a command is not repeated.
  ///
  /// - Parameter advice: a sentence for a new shell to show.
  func logIn(to lease: LeaseDocument, _ words: [String], advice: String? = nil) async throws -> Never {
    // The options turn forwarding off in any case. This only spares `connect` a refusal.
    try? SSHUserFiles(home: UserHome.path).disableForwarding()
    let onlyForwards = words.contains("-N")
    guard LastingConnection.isRepeatable(words), !lease.isOver, onlyForwards || Terminal.isInteractive else {
      let number = Program.become("ssh", arguments + [lease.host] + words)
      throw CommandFailure("ssh did not start: \(Errno(rawValue: number))")
    }
    let shell = onlyForwards ? nil : LastingShell(greeting: try await greeting(for: lease, advice))
    let status = try await LastingConnection(hosts: self, words: words, shell: shell).run(to: lease)
    if !onlyForwards { await remindThatLeaseContinues(lease, advice: advice) }
    throw ExitCode(status)
  }

  /// Leaving a shell is easily taken for the end of the rental. A node that cannot be asked must not hide ssh's status.
  func remindThatLeaseContinues(_ first: LeaseDocument, advice: String?) async {
    guard let rental = try? await client.rental(named: first.id), !rental.isOver, !rental.current.isEnding else {
      return
    }
    let ending = advice ?? directory.endingAdvice(for: rental.name)
    Terminal.write("Lease \(rental.name) is still running, and you still pay for it. \(ending)", to: .error)
  }

  func greeting(for lease: LeaseDocument, _ advice: String?) async throws -> String {
    let rental = try await client.rental(named: lease.id)
    let words = DocumentText(network: try await client.call(API.network), now: SystemClock.now)
    let lines = [
      "Lease \(rental.name) runs until \(words.time.short(rental.endMs)).",
      "For another shell, or to return to this one: \(directory.typed("ssh \(rental.name)"))",
      advice,
    ]
    return lines.compactMap { $0 }.joined(separator: "\n")
  }

  /// Runs `ssh` away from the terminal, for at most a minute.
  func output(of words: [String]) async throws -> [UInt8] {
    try await BackgroundProgram.run(["ssh"] + arguments + words, within: .seconds(60))
  }

  /// Runs `ssh` on this terminal. It ends with this process.
  ///
  /// - Returns: its exit status.
  func runSSH(to lease: LeaseDocument, _ words: [String]) async throws -> Int32 {
    guard let setpriv = Program.find("setpriv") else {
      throw CommandFailure("setpriv is not installed; it is in util-linux")
    }
    let command = ["--pdeathsig", "TERM", "ssh"] + arguments + [lease.host] + words
    // The signal is sent when the thread that started the child ends, so that thread also waits for it.
    let exit = try await onOwnThread {
      let child = Program.spawn(
        setpriv, command, streams: [0, 1, 2], environment: ProcessInfo.processInfo.environment, inOwnGroup: false)
      return ProcessExit.reap(try child.get())
    }
    switch exit {
    case .status(let status): return status
    case .signal(let signal): return 128 + signal
    case nil: return 1
    }
  }
}

extension DataDirectory {
  func endingAdvice(for name: String) -> String { "To end it: \(typed("end \(name)"))" }
}
