import CLibedit
import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeConsole
import SystemPackage

/// Edits lines on the terminal with libedit, and stores their history in a file.
///
/// It must be used by one thread at a time; ``EditedLines`` keeps it on a queue.
final class LineEditor {
  /// The most lines in the history.
  static let historySize: Int32 = 1000

  private let editor: OpaquePointer
  private let history: OpaquePointer
  private let historyPath: String
  /// The prompt, which libedit reads whenever it draws the line.
  private var prompt: UnsafeMutablePointer<CChar>?
  private var promptWidth = 0
  private let feed: ConsoleFeed
  /// The state of a character whose bytes have not all arrived.
  private var decoder = mbstate_t()
  private var keyboard: Keyboard = Keyboard()
  private var area: PromptArea = PromptArea()
  /// The size for which libedit draws.
  private var size: (rows: Int, columns: Int) = Terminal.size

  /// Is readable after the window has changed its size.
  private static let resizes: WakePipe = WakePipe()
  /// Enter, ^D and ^L. They can end the line or clear the screen, so the area is erased before them.
  private static let erasingKeys: Set<wchar_t> = [0x0A, 0x0D, 0x04, 0x0C]

  /// Encloses the parts of a prompt that take no column; prompts do not contain it otherwise.
  private static let escape: Character = "\u{1}"

  /// An editor on the terminal, with the history in the file at `historyPath`; nil when libedit cannot use the
  /// terminal.
  init?(historyPath: String, feed: ConsoleFeed) {
    // libedit reads characters in the locale's encoding.
    setlocale(LC_CTYPE, "")
    guard let editor = libedit_open("p2pnode") else { return nil }
    guard let history = history_init() else {
      el_end(editor)
      return nil
    }
    self.editor = editor
    self.history = history
    self.historyPath = historyPath
    self.feed = feed
    libedit_history_set_size(history, Self.historySize)
    libedit_history_set_unique(history, 1)
    libedit_history_load(history, historyPath)
    libedit_set_client_data(editor, Unmanaged.passUnretained(self).toOpaque())
    libedit_set_prompt(editor, { editor in LineEditor.of(editor)?.prompt }, CChar(1))
    libedit_set_history(editor, history)
    libedit_set_reader(editor) { editor, character in
      guard let character else { return -1 }
      return LineEditor.of(editor)?.read(into: character) ?? -1
    }
    libedit_set_editor(editor, "emacs")
    libedit_set_signal_handling(editor, 1)
    libedit_disable_signals(editor)
    libedit_add_function(editor, "p2pnode-complete", "Complete a word") { editor, _ in
      UInt8(LineEditor.of(editor)?.complete() ?? CC_ERROR)
    }
    libedit_bind(editor, "^I", "p2pnode-complete")
    libedit_bind(editor, "^C", "em-kill-line")
    libedit_bind(editor, "^R", "em-inc-search-prev")
    // Ctrl and Alt with the arrows.
    for modifier in [5, 3] {
      libedit_bind(editor, "\\e[1;\(modifier)D", "ed-prev-word")
      libedit_bind(editor, "\\e[1;\(modifier)C", "em-next-word")
    }
    libedit_bind(editor, "\\e[3~", "ed-delete-next-char")
  }

  deinit {
    el_end(editor)
    history_end(history)
    free(prompt)
  }

  /// Shows `prompt` and returns the entered line; nil at the end of the input (^D).
  func readLine(prompt text: String) -> String? {
    free(prompt)
    prompt = strdup(Self.marked(text))
    promptWidth = TextWrap.columns(of: text)
    if feed.takeInterruption(), keyboard.discard() { feed.post("The rest of the pasted text was discarded.") }
    size = Terminal.size
    el_resize(editor)
    BracketedPaste.set(isOn: true)
    defer { BracketedPaste.set(isOn: false) }
    var count: Int32 = 0
    guard let characters = el_gets(editor, &count), count > 0 else { return nil }
    let line = String(cString: characters)
    if line.contains(where: { !$0.isWhitespace }) {
      libedit_history_enter(history, characters)
      save()
    }
    return line.hasSuffix("\n") ? String(line.dropLast()) : line
  }

  /// Writes the history. Only its owner may read it, because it contains orders.
  private func save() {
    guard let file = try? FileDescriptor(opening: historyPath, .writeOnly, [.create, .noFollow]) else { return }
    defer { file.release() }
    // An existing file may have another mode.
    guard fchmod(file.rawValue, 0o600) == 0 else { return }
    libedit_history_save(history, historyPath)
  }

  private static func of(_ editor: OpaquePointer?) -> LineEditor? {
    libedit_client_data(editor).map { Unmanaged<LineEditor>.fromOpaque($0).takeUnretainedValue() }
  }

  private static var colourCode: Regex<Substring> { /\u{1B}\[[0-9;]*m/ }

  /// `text` with its colour codes marked as taking no column.
  private static func marked(_ text: String) -> String {
    text.replacing(colourCode) { "\(escape)\($0.output)\(escape)" }
  }

  // MARK: While a line is being typed

  /// Waits for the next character, and keeps the area above the prompt up to date in the meantime.
  private func read(into character: UnsafeMutablePointer<wchar_t>) -> Int32 {
    while true {
      guard let next = keyboard.next() else {
        guard waitForKey() else { return 0 }
        continue
      }
      var byte = CChar(truncatingIfNeeded: next)
      // A negative length means an invalid character, which is skipped, or an incomplete one.
      let length = mbrtowc(character, &byte, 1, &decoder)
      if length == -1 { decoder = mbstate_t() }
      guard length >= 0 else { continue }
      if Self.erasingKeys.contains(character.pointee) {
        keyboard.readAhead()
        feed.note(typed: "")
        if !area.lines.isEmpty { draw([]) }
      }
      return 1
    }
  }

  /// - Returns: false at the end of the input.
  private func waitForKey() -> Bool {
    // libedit's own handler would change the editor from whichever thread gets the signal. It removes ours after each line.
    let resizes = Self.resizes
    signal(SIGWINCH) { _ in LineEditor.resizes.wake() }
    feed.note(typed: wholeLine)
    while true {
      resizes.clear()
      if !Terminal.hasInput() { update(notices: feed.takeNotices()) }
      var polled = [STDIN_FILENO, feed.descriptor, resizes.descriptor].map {
        pollfd(fd: $0, events: Int16(POLLIN), revents: 0)
      }
      guard poll(&polled, nfds_t(polled.count), -1) >= 0 || errno == EINTR else { return false }
      if polled[0].revents != 0 { return keyboard.read() }
    }
  }

  private func update(notices: [String]) {
    let present = Terminal.size
    // In the last column, terminals disagree about where the cursor is.
    let lines = Terminal.takesEscapeCodes ? feed.area(rows: present.rows, columns: present.columns - 1) : []
    if lines != area.lines || !notices.isEmpty || present != size { draw(lines, below: notices) }
  }

  private func draw(_ lines: [String], below notices: [String] = []) {
    let present = Terminal.size
    let cursor = promptWidth + TerminalText.width(textBeforeCursor ?? "")
    libedit_print(editor, area.replace(with: lines, below: notices, cursor: cursor, columns: present.columns))
    if present != size { el_resize(editor) }
    size = present
    libedit_refresh(editor)
  }

  private var wholeLine: String {
    guard let line = el_line(editor)?.pointee, let buffer = line.buffer, let end = line.lastchar else { return "" }
    return String(decoding: UnsafeRawBufferPointer(start: buffer, count: end - buffer), as: UTF8.self)
  }

  private var textBeforeCursor: String? {
    guard let line = el_line(editor)?.pointee, let buffer = line.buffer, let cursor = line.cursor else { return nil }
    return String(decoding: UnsafeRawBufferPointer(start: buffer, count: cursor - buffer), as: UTF8.self)
  }

  /// Completes the word before the cursor, or lists the candidates.
  private func complete() -> Int32 {
    guard let typed = textBeforeCursor else { return CC_ERROR }
    let candidates = feed.completion.candidates(before: typed)
    guard let first = candidates.words.first else { return CC_ERROR }
    let completed = candidates.words.count == 1 ? first + " " : candidates.commonPrefix
    guard candidates.words.count == 1 || (completed.hasPrefix(candidates.typed) && completed != candidates.typed) else {
      update(notices: [candidates.labels.joined(separator: "  ")])
      return CC_NORM
    }
    // A node's name is replaced by its id.
    el_deletestr(editor, Int32(candidates.typed.unicodeScalars.count))
    return el_insertstr(editor, completed) == 0 ? CC_REFRESH : CC_ERROR
  }
}
