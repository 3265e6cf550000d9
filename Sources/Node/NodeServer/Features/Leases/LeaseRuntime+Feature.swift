import Hummingbird
import NodeAPI

/// What a client needs to set up a lease and to tell a person how to get into it.
extension APIServer {
  func addRentingRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("templates") { _, _ in
      let network = await runtime.read { DocumentBuilder(core: $0, now: $1).network() }
      return try json(TemplatesDocument(classes: network.gpuClasses))
    }
    let command = OwnersShell(environment: standing.source.environment).sshCommand(for: standing.directory)
    api.get("ssh-command") { _, _ in try json(SSHCommandDocument(sshCommand: command)) }
  }
}
