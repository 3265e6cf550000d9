import Foundation
import Testing

@Suite("In a shell, as people use it", .serialized)
struct EverydayTests {
  /// What a script prints that runs in a new home with a `network.json`, and with `p2pnode` on its path.
  private func output(of script: String) async throws -> String {
    let home = try TemporaryDirectory()
    _ = try home.write(TestMarket.genesisText(name: "everyday").utf8, to: "network.json")
    let folder = URL(fileURLWithPath: NodeBinary.path).deletingLastPathComponent().path
    let result = try await FinishedCommand.run(
      "/bin/bash", ["-c", "cd; exec 2>&1; " + script],
      environment: [
        "HOME": home.path, "PATH": "\(home.path):\(folder):/usr/bin:/bin", "SOURCES": TestPython.root, "NO_COLOR": "1",
        "P2PNODE_PASSPHRASE": TestNode.passphrase, "P2PNODE_HTTP": "127.0.0.1:0",
      ], within: .seconds(200))
    return withExtendedLifetime(home) { result.output }
  }

  @Test("the container's command gives a node with page and ssh, whose tables fit 80 columns")
  func container() async throws {
    let text = try await output(
      of: #"""
        mkdir snap; ln -s /bin/echo xdg-open
        bash "$SOURCES/Packaging/container/rent" << 'END'
        grep Host .ssh/p2pnode_hosts
        p2pnode dashboard --open
        p2pnode standing 8 h100-sxm-80g at 2 > /dev/null
        p2pnode export --format csv-de
        p2pnode bid 1 a100-sxm-80g at 1 for 1h > /dev/null
        echo "latest: $(p2pnode orders | grep -om1 '[ah]100')"
        for line in config status classes devices book orders standing 'standing why' record; do
          script -qc "stty cols 80 rows 24; p2pnode $line" /dev/null < /dev/null | tr -d '\r' | sed -n '/  /s/^.\{81\}/WIDE &/p'
        done
        END
        """#)
    for part in [
      "The page: http://127.0.0.1:", "Host lease-*", "/p2pnode-dashboard.html", ";month", "latest: a100",
      "1 offer is open",
    ] {
      #expect(text.contains(part))
    }
    #expect(!text.contains("WIDE"))
  }

  @Test("in a container that stays, the node outlives its shells, and the laptop gets hosts that lead through Docker")
  func backgroundContainer() async throws {
    let text = try await output(
      of: #"""
        CONTAINER_OUTLIVES_SHELL=true bash "$SOURCES/Packaging/container/rent" < /dev/null
        echo 'echo "no passphrase needed"' | env -u P2PNODE_PASSPHRASE bash "$SOURCES/Packaging/container/rent"
        cat laptop/p2pnode_docker_hosts
        stat -c '%a %n' laptop/*
        echo "afterwards: $(p2pnode stop)"
        """#)
    for part in [
      "no passphrase needed", "ProxyCommand docker exec -i p2pnode p2pnode connect %n", "ForwardAgent no",
      "IdentityFile ~/.ssh/p2pnode_docker_key", "600 laptop/p2pnode_docker_key", "afterwards: The node has stopped.",
    ] {
      #expect(text.contains(part))
    }
  }

  @Test(
    "a path with a blank is quoted, one too long for a socket is refused, and a job in the background says what it needs"
  )
  func paths() async throws {
    let text = try await output(
      of: #"""
        p2pnode init --network network.json --data 'my node'
        env -u P2PNODE_PASSPHRASE script -qc "bash -mc 'p2pnode run --data my\ node & wait'" /dev/null
        long=$HOME/$(printf "%0$((93 - ${#HOME}))d" 0)
        mv 'my node' "$long"; p2pnode run --data "$long" --stop-with-stdin < /dev/null
        """#)
    for part in ["my node'", "a background job cannot ask", "has 104 bytes, and the limit is 103"] {
      #expect(text.contains(part))
    }
  }
}
