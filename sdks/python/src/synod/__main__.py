"""`python -m synod`."""

import sys

from synod.worker.command import main

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
