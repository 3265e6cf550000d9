"""Uses the console of an installed program on a terminal, which needs the line editor and its terminal descriptions."""

from terminal import Terminal


def use_console(words, **options):
    """The words start `p2pnode desk`, in a market that has an offer of H100s."""
    terminal = Terminal(words, **options)
    terminal.expect("h100-sxm-80g")
    terminal.expect(">")
    # Only the line editor completes the command.
    terminal.type("class\t--json")
    terminal.expect('"h100-sxm-80g"')
    terminal.type("exit")
    status = terminal.close(waits=True)
    assert status == 0, f"the console has ended with {status}:\n{terminal.text}"
