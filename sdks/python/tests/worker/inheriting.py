"""A module whose import opens files and starts a process, all of which Python cleans up when it exits."""

import importlib
import multiprocessing
import os

import synod

ROWS = open("rows", "a")  # noqa: SIM115
ROWS.write("header\n")
CERTIFICATE_PATH = importlib.import_module("settings").CERTIFICATE.name
OURS, THEIRS = multiprocessing.Pipe()


def echo() -> None:
    while True:
        THEIRS.send(THEIRS.recv())


multiprocessing.get_context("fork").Process(target=echo, daemon=True).start()
THEIRS.close()


@synod.handler("describe")
def describe() -> tuple[int, str, str]:
    ROWS.write("row\n")
    try:
        OURS.send("ping")
        answer = OURS.recv()
    except (OSError, EOFError) as error:
        answer = repr(error)
    return os.getpid(), answer, CERTIFICATE_PATH
