import ArgumentParser
import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeClient
import NodeFiles
import Programs
import Renting

/// `p2pnode dashboard`: prints the link to the node's dashboard.
package struct DashboardCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "dashboard",
    abstract: "Print the link to your node's dashboard.",
    discussion: """
      The node starts serving it on 127.0.0.1, at port 8080 or the next free one, unless it already serves it \
      because of --http. Anyone who has the link can act as your node until the node restarts, so keep it private. \
      In a terminal, this command also starts the node if it is not running.
      """)

  @OptionGroup var data: DataOption

  @Flag(help: "Also open the link in a browser.")
  var open = false
  @OptionGroup var output: OutputOption

  package init() {}

  package func perform() async throws {
    // A script may be waiting for a node that it has started itself.
    if Terminal.isInteractive, !output.isJSON { try await BackgroundNode(directory: data.directory).ensureRunning() }
    let link: String
    do { link = try await data.client.call(API.dashboard).url } catch {
      throw try output.report(error, kind: "no-dashboard", title: "There is no dashboard", status: 503)
    }
    try output.put(DashboardDocument(url: link), text: link)
    if let tunnel = DashboardTunnel(to: link, environment: ProcessInfo.processInfo.environment) {
      Terminal.write("To open the link on your own computer, run this there first:\n  \(tunnel.command)", to: .error)
    }
    if open { try Browser.open(link, by: data.directory) }
  }
}

/// The user's web browser.
private enum Browser {
  /// Opens `link` with the desktop's command. The command gets the name of a private file that redirects to the link,
  /// because other users can see the arguments of running commands, and the link contains the token.
  static func open(_ link: String, by directory: DataDirectory) throws {
    let page = "<!doctype html><meta charset=\"utf-8\"><meta http-equiv=\"refresh\" content=\"0; url=\(link)\">\n"
    // A browser from a snap reads nothing in hidden folders, and nothing outside of the home.
    let file =
      access(UserHome.path + "/snap", F_OK) == 0 ? UserHome.path + "/p2pnode-dashboard.html" : directory.dashboardFile
    try WholeFile.replace(file, with: page)
    // Not `Program.run`: the command may last as long as the browser, which needs the user's locale.
    let started = Program.spawn(
      "/bin/sh", ["-c", #"exec xdg-open "$0" 2> /dev/null"#, file],
      streams: [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO], environment: ProcessInfo.processInfo.environment)
    guard ProcessExit.reap(try started.get()) == .status(0) else {
      throw CommandFailure("xdg-open could not start a browser. Open the link yourself.")
    }
  }
}
