"""Runs the command as `python -m p2pnode`, and for ssh, which names this file."""

import sys

from p2pnode.cli import main

sys.exit(main())
