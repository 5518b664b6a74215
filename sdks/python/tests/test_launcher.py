"""tests/worker/test_celery_command.py starts workers with the launcher."""

import pytest

from synod_launcher import interpreter_options, program_arguments


@pytest.mark.parametrize(
    ("command_line", "options"),
    [
        ("python bin/celery -O fair", ""),
        ("python -OO -I -m celery -A shop", "-O -O -I"),
        ("python -usmcelery -b synod://", "-u -s"),
        (
            "python -Werror -W ignore::ImportWarning -BXimporttime -c pass",
            "-W error -W ignore::ImportWarning -B -X importtime",
        ),
        ("python --check-hash-based-pycs always -i -x -- -script.py", "--check-hash-based-pycs always"),
        ("", ""),
    ],
)
def test_a_new_process_gets_the_options_of_python_and_none_of_the_program(command_line: str, options: str) -> None:
    assert interpreter_options(command_line.split()) == options.split()


@pytest.mark.parametrize(
    "program", ["bin/celery", "-I -W error -m celery", "-usmcelery", "-X utf8 -c pass", "-- -script.py", "-"]
)
def test_the_programs_arguments_follow_its_name(program: str) -> None:
    assert program_arguments(["python", *program.split(), "-q", "worker"]) == ["-q", "worker"]
