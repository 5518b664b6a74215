"""Windows has neither Unix's signals nor its process groups."""

from .interface import System


class Windows(System):
    def problem(self) -> str:
        return "The worker needs Linux or macOS. On Windows, run it in WSL or in a container."
