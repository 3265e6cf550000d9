/// The firewall of this machine, as far as any user can see it.
package enum HostFirewall {
  package static var isUFWEnabled: Bool {
    WholeFile.kernelText("/etc/ufw/ufw.conf")?.split(separator: "\n").contains("ENABLED=yes") == true
  }
}
