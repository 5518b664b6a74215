import os
import shlex
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[3]

os.environ["SYNOD_TEST_COMMAND"] = shlex.join(["node", str(REPOSITORY / "apps/cli/bin/synod.cjs")])


@pytest.fixture(scope="session")
def anyio_backend() -> str:
    return "asyncio"
