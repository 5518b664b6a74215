"""`python -m synod`."""

import sys

import synod_launcher

with synod_launcher.libraries_first():
    from synod.worker.command import main

if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
