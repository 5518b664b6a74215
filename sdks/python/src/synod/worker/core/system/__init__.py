"""Everything that the worker does differently on Linux and on other systems, such as macOS.

The watchdog imports this folder as a package of its own. So its imports are relative, and few.
"""

import os
import sys

from .interface import System


def _select_system() -> System:
    if sys.platform == "win32":
        from .windows import Windows

        return Windows()
    # The variable lets tests on Linux run what macOS runs.
    if sys.platform == "linux" and os.environ.get("SYNOD_TEST_SYSTEM") != "posix":
        from .linux import Linux

        return Linux()
    from .posix import Posix

    return Posix()


host = _select_system()
