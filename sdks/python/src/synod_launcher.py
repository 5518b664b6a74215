"""Starts the processes of a worker so that they import as the worker's command does.

`python -m MODULE` would put the working directory first in `sys.path`, and lose the interpreter's options and whatever
the command has added to the path. So each process runs this file instead: `synod_launcher.py MODULE ARGUMENT...`.

The file lies outside the package `synod`, because the path must be right before that package is imported.
"""

import importlib
import json
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager

_VARIABLE = "SYNOD_LAUNCHER_PATHS"
_SCRIPT = os.path.abspath(__file__)
_STANDARD_LIBRARY = os.path.dirname(os.__file__)


def command(module: str, *arguments: str) -> list[str]:
    """Returns the command that calls the module's `main` with the list of arguments. It needs `environment()`."""
    return [sys.executable, *interpreter_options(sys.orig_argv), _SCRIPT, module, *arguments]


def environment() -> dict[str, str]:
    """Returns this process's variables, and those that give a new process the same path and `sitecustomize`."""
    python_path = os.environ.get("PYTHONPATH")
    variables = {**os.environ, _VARIABLE: json.dumps([_search_path(), python_path])}
    if folder := _lost_sitecustomize_folder():
        variables["PYTHONPATH"] = os.pathsep.join([folder, python_path]) if python_path else folder
    return variables


@contextmanager
def libraries_first() -> Iterator[None]:
    """Keeps a project's files from hiding the modules that Synod imports in this block."""
    path = sys.path[:]
    sys.path[:] = _library_path()
    try:
        yield
    finally:
        sys.path[:] = path


def interpreter_options(command_line: list[str]) -> list[str]:
    """Returns the options that precede Python's script, `-m` or `-c`."""
    return _read_up_to_arguments(iter(command_line[1:]))


def program_arguments(command_line: list[str]) -> list[str]:
    """Returns what follows Python's script, or the value of `-m` or `-c`."""
    words = iter(command_line[1:])
    _read_up_to_arguments(words)
    return list(words)


def _read_up_to_arguments(words: Iterator[str]) -> list[str]:
    """Returns the interpreter's options, and leaves the program's arguments in `words`."""
    options: list[str] = []
    for word in words:
        if word == "--":
            next(words, None)
            break
        if word == "-" or not word.startswith("-"):
            break
        if word == "--check-hash-based-pycs":
            options += [word, next(words)]
            continue
        for end, letter in enumerate(word[1:], start=2):
            if letter in "cm":
                if not word[end:]:
                    next(words)
                return options
            if letter in "WX":
                options += [f"-{letter}", word[end:] or next(words)]
                break
            # -i opens a prompt after the script, and -x skips the script's first line.
            if letter not in "ix":
                options.append(f"-{letter}")
    return options


def _search_path() -> list[str]:
    """Imports ignore other entries, such as a `Path`."""
    return [entry for entry in sys.path if isinstance(entry, str)]


def _library_path() -> list[str]:
    """Puts the standard library first, and leaves out the working directory unless Synod is installed there.

    Moving that directory to the end would not do: a file anywhere in the path hides a namespace package like `google`.
    """
    entries = _search_path()
    if not _is_working_directory(os.path.dirname(_SCRIPT)):
        entries = [entry for entry in entries if not _is_working_directory(entry)]
    return sorted(entries, key=lambda entry: not _is_standard_library(entry))


def _is_standard_library(entry: str) -> bool:
    return entry == _STANDARD_LIBRARY or os.path.basename(entry) == "lib-dynload"


def _is_working_directory(entry: str) -> bool:
    try:
        return os.path.samefile(entry or os.curdir, os.curdir)
    except OSError:
        return False


def _lost_sitecustomize_folder() -> str | None:
    """Returns the folder of this process's `sitecustomize`, if a new interpreter would not look there.

    Tracing tools start from that module, and some then remove its folder from PYTHONPATH to leave subprocesses alone.
    """
    file: str | None = getattr(sys.modules.get("sitecustomize"), "__file__", None)
    if file is None:
        return None
    folder = file[: file.rfind(f"{os.sep}sitecustomize")]
    from_variable = [os.path.abspath(entry) for entry in os.environ.get("PYTHONPATH", "").split(os.pathsep) if entry]
    # The entries of PYTHONPATH precede the standard library. Python finds the later entries by itself.
    from_python = sys.path[sys.path.index(_STANDARD_LIBRARY) :] if _STANDARD_LIBRARY in sys.path else []
    return None if folder in from_variable or folder in from_python else folder


def _main() -> None:
    sys.path[:], python_path = json.loads(os.environ.pop(_VARIABLE))
    # The application and its programs see the variable as the command had it.
    if python_path is None:
        os.environ.pop("PYTHONPATH", None)
    else:
        os.environ["PYTHONPATH"] = python_path
    _, name, *arguments = sys.argv
    with libraries_first():
        module = importlib.import_module(name)
    sys.exit(module.main(arguments))


if __name__ == "__main__":
    _main()
