import Files
import Foundation
import Programs
import Synchronization

/// Keeps one `kubectl proxy` running, through which all requests reach the cluster.
///
/// So kubectl reads the kubeconfig and renews credentials, and no request or stream needs a process of its own.
final class KubectlProxy: Sendable {
  /// The proxy's Unix socket. It grants the worker's rights, so it has to be in a folder that only the worker can enter.
  let socket: String
  private let kubeconfig: String?
  private let lastFailure = Mutex<String?>(nil)

  init(socket: String, kubeconfig: String?) {
    self.socket = socket
    self.kubeconfig = kubeconfig
  }

  /// Why kubectl has ended last; nil if it never has.
  var failure: String? { lastFailure.withLock { $0 } }

  /// Starts the proxy, and again whenever it ends. It ends with this process.
  func start() throws {
    guard let kubectl = Program.find("kubectl") else {
      throw StorageError("kubectl is not installed; the worker needs it to reach the cluster")
    }
    guard socket.utf8.count <= SocketFile.maximumPathBytes else {
      throw StorageError("the path \(socket) is too long for a socket; choose a shorter --storage")
    }
    // By default the proxy refuses to run commands in pods.
    let proxy = [kubectl, "proxy", "--unix-socket=\(socket)", "--reject-paths=^$"]
    let arguments = ["--pdeathsig", "KILL"] + proxy + (kubeconfig.map { ["--kubeconfig=\($0)"] } ?? [])
    try WholeFile.remove(socket)

    // The kernel sends that signal when the thread ends that has started the program, so this one never does.
    Thread.detachNewThread {
      while true {
        do throws(Program.Failure) {
          try Program.run("setpriv", arguments, within: .seconds(Int32.max))
        } catch {
          self.lastFailure.withLock { $0 = error.reason }
        }
        unlink(self.socket)
        poll(nil, 0, 1000)
      }
    }
  }
}
