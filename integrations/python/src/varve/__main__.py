"""Runs the ``varve`` command."""

import os
import sys

from ._server import launcher


def main() -> None:
    """Replace this process with the command."""
    command = launcher()
    os.execv(command, [command, *sys.argv[1:]])


if __name__ == "__main__":
    main()
