"""The command `ottla`."""

import os
import signal
import subprocess
import sys

from ._process import command


def main() -> None:
    words = [*command(), *sys.argv[1:]]
    if sys.platform == "win32":
        # Windows cannot replace a process. Its console sends Ctrl-C to the child too.
        signal.signal(signal.SIGINT, lambda *_: None)
        sys.exit(subprocess.call(words))
    else:
        os.execv(words[0], words)


if __name__ == "__main__":
    main()
