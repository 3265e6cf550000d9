import NodeAPI

extension DocumentText {
  /// What an evidence file shows.
  public static func evidence(_ summary: EvidenceSummary, colours: Bool) -> String {
    var lines = [TerminalText.clean(summary.title)]
    for section in summary.sections {
      var table = TextTable(["", ""])
      for row in section.rows { table.append(row.name, row.value) }
      lines += [
        "", TextStyle.bold.apply(to: section.title, colours: colours), table.render(colours: colours, width: 80),
      ]
    }
    return (lines + [""] + summary.cautions.map(TerminalText.clean)).joined(separator: "\n")
  }
}
