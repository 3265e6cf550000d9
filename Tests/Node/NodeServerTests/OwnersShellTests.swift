import NodeFiles
import Testing

@testable import NodeServer

@Suite("The ssh command for the owner's shell")
struct OwnersShellTests {
  private func command(_ account: OwnersShell.Account, data: String, isInSearchPath: Bool = true) -> String {
    let shell = OwnersShell(account: account, program: "/opt/p2pnode", isInSearchPath: isInSearchPath)
    return shell.sshCommand(for: DataDirectory(path: data))
  }

  @Test("it names the directory and the program's path only if the shell would not find them")
  func ownAccount() {
    let account = OwnersShell.Account.own(home: "/home/user")
    #expect(command(account, data: "/home/user/.p2pnode/") == "p2pnode ssh")
    #expect(command(account, data: "/srv/a node", isInSearchPath: false) == "/opt/p2pnode ssh --data '/srv/a node'")
  }

  @Test("a container names the command that works outside it")
  func outsideContainer() {
    let directory = DataDirectory(path: "/srv/n")
    #expect(OwnersShell(environment: ["P2PNODE_SSH_COMMAND": "ssh"]).sshCommand(for: directory) == "ssh")
    #expect(OwnersShell(environment: ["P2PNODE_SSH_COMMAND": ""]).sshCommand(for: directory).hasSuffix("/srv/n"))
  }

  @Test("it becomes the node's user, with a shell if that user has none")
  func otherAccount() {
    #expect(command(.sudo(user: "root"), data: "/srv/n") == "sudo -u root /opt/p2pnode ssh --data /srv/n")
    #expect(
      command(.service(user: "p2pnode"), data: "/srv/n")
        == "sudo -u p2pnode env SHELL=/bin/sh /opt/p2pnode ssh --data /srv/n")
  }
}
