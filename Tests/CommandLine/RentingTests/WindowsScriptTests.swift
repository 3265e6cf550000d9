import Files
import Foundation
import TestFiles
import Testing

@testable import P2PNode
@testable import Renting

@Suite("Scripts and commands from Windows")
struct WindowsScriptTests {
  @Test("a script's copy gets Linux's line ends, and its original and other files keep theirs")
  func lineEnds() throws {
    let directory = try TemporaryDirectory()
    let original = try directory.write("#!/bin/sh\r\necho a\r\n", to: "run")
    chmod(original, 0o755)
    let copy = directory.path + "/copy"
    try FileManager.default.linkItem(atPath: original, toPath: copy)
    try WindowsScripts.convertCopy(at: copy)
    #expect(try WholeFile.read(copy) == Array("#!/bin/sh\necho a\n".utf8) && access(copy, X_OK) == 0)
    #expect(try WholeFile.read(original).contains(0x0D))

    #expect(try WindowsScripts.converted(directory.write("\u{FEFF}set -e\r\n", to: "a.sh")) == Array("set -e\n".utf8))
    for (name, text) in ["data.csv": "a\r\n", "installer.sh": "#!/bin/sh\r\n\0\r\n", "mixed.sh": "echo\na\r\n"] {
      #expect(try WindowsScripts.converted(directory.write(text, to: name)) == nil, "\(name)")
    }
  }

  @Test("a backslash is refused only where a slash would name a file")
  func backslashes() {
    func meant(_ command: String) -> String? {
      WindowsScripts.backslashedPath(in: command, files: ["train.py", "data/set/a"])?.meant
    }
    #expect(meant(#"python '.\train.py'"#) == "train.py" && meant(#"run --data=data\set"#) == "data/set")
    #expect(meant(#"printf 'data\n' | grep 'train\.py'"#) == nil)
  }

  @Test("another file system below a folder is found")
  func mounts() {
    var mounts = MountPoints(below: "/")
    #expect(mounts.mountPoint(above: "proc/self/status") == "proc" && mounts.mountPoint(above: "usr/bin/env") == nil)
  }
}
