import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("What leaves a renter's computer", .timeLimit(.minutes(10)))
  struct PrivacyTests {
    private static let iban = "DE89370400440532013000"
    private static let settings = """
      invoice: {name: MARK-name, address: MARK-address, country: DE, tax_id: MARK-tax}
      pay: {bank: {iban: \(iban), holder: MARK-holder, rate: 1.08 from ECB}}

      """
    private static let planting = """
      mkdir ~/.ssh data; ssh-keygen -q -t ed25519 -N '' -C MARK-email -f ~/.ssh/id_ed25519
      ssh-keygen -q -t ed25519 -N '' -f deploy_key; echo MARK-key >> deploy_key
      git init -q .; echo local.yaml > .gitignore; echo data/ > .skyignore
      echo MARK-dotenv > .env; echo MARK-gitignored > local.yaml; echo MARK-skyignored > data/rows
      echo MARK-code > notes.txt; echo MARK-named > named.env
      printf 'workdir: .\\nfile_mounts: {/workspace/named.env: named.env}\\nrun: ls\\n' > task.yaml
      """
    /// The marks are put together on the machine, so that only the files have them.
    private static let loggingIn = """
      cd /workspace; mark=MARK; mkdir -p .kube .tool; echo $mark-work > notes
      echo $mark-login > .kube/config; echo $mark-login > .env; (umask 077; echo $mark-login > .tool/session)
      """
    private static let details: Set<String> = ["MARK-name", "MARK-address", "MARK-tax"]
    private static let neverSent = [
      "MARK-holder", iban, "MARK-email", "MARK-key", "MARK-dotenv", "MARK-gitignored", "MARK-skyignored",
    ]

    /// The marks that are anywhere in a node's directory, which also has its worker's storage and its leases' disks.
    private func marks(at node: TestNode, _ others: [String]) async throws -> Set<String> {
      let all = Self.neverSent + Self.details + ["MARK-code", "MARK-named", "MARK-work", "MARK-login"] + others
      let script = """
        sync; find "$0" -xdev -type f -print0 | xargs -0 tar -cSPf - 2> /dev/null | grep -aoF "$1" | sort -u
        """
      let found = try await FinishedCommand.run(
        "/bin/sh", ["-c", script, node.directory, all.joined(separator: "\n")], within: .seconds(300))
      return Set(found.output.split(separator: "\n").map(String.init))
    }

    @Test("two providers and a bystander store only what the manual says that they get")
    func marks() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used}\n", renterSettings: Self.settings) { scene in
        try await scene.withSecondProvider { second in
          let renter = scene.renter
          let bystander = try scene.market.node("bystander")
          try await bystander.start(peers: [try await renter.address()])
          let home = try TemporaryDirectory()
          let environment = ["HOME": home.path]
          let project = try Project(renter)
          try #require(try await project.run(["sh", "-ec", Self.planting], environment: environment).isSuccess)
          try #require(try await project.run([NodeBinary.path, "ssh-config"], environment: environment).isSuccess)
          let publicKey = try String(contentsOfFile: home.file(".ssh/id_ed25519.pub"), encoding: .utf8)
          let personalKey = String(publicKey.split(separator: " ")[1])

          let launched = try await project.launch("task.yaml", environment: environment)
          #expect(launched.exit == .status(0), "\(launched)")
          #expect(launched.error.contains("These secrets stay on your computer: .env, deploy_key."), "\(launched)")

          let first = try await scene.rent(
            "h100", "--for", "10m", "--workspace", "w", "--provider", scene.provider.id())
          _ = try await scene.shell(first, Self.loggingIn)
          #expect(try await renter.command("workspace", "w", "stop").exit == .status(0))
          let plan = try await renter.command("rent", "--workspace", "w", "--provider", second.id(), "--dry-run")
          #expect(plan.output.contains("not sent to the machine: .env, .kube/config, .tool/session."), "\(plan)")
          let resumed = try await scene.rent("--for", "10m", "--workspace", "w", "--provider", second.id())
          #expect(try await scene.shell(resumed, "cat /workspace/notes") == "MARK-work\n")
          #expect(try await renter.command("workspace", "w", "stop").exit == .status(0))
          #expect(access(renter.file("workspaces/w/files/.kube/config"), F_OK) == 0, "the renter keeps its login")

          #expect(try await bystander.command("pay", renter.id(), "5").error.contains("has named no payment method"))
          let files = ["MARK-code", "MARK-named", "MARK-work", "MARK-login"]
          #expect(try await marks(at: scene.provider, [personalKey]) == Self.details.union(files))
          #expect(try await marks(at: second, [personalKey]) == Self.details.union(["MARK-work"]))
          #expect(try await marks(at: bystander, [personalKey]) == [])
        }
      }
    }
  }
}
