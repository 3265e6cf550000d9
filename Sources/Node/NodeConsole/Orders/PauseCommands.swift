import NodeAPI

struct PauseDeclaration: CommandDeclaration {
  let name: String = "pause"
  let summary: String = "Pause trading, and keep your orders."
  let details: String = """
    Your orders stay in the book, and you can amend or cancel them, but none of
    them trades. Leases keep running. The pause lasts until resume, also across
    restarts. To start in this state: p2pnode run --paused

    Example: pause
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.pause) { _, _ in DocumentText.pausedNote }
  }
}

struct ResumeDeclaration: CommandDeclaration {
  let name: String = "resume"
  let summary: String = "Resume trading after a pause."
  let details: String = "Your open orders trade again, with the priority that they had.\n\nExample: resume"

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.resume) { _, _ in "Trading has resumed." }
  }
}
