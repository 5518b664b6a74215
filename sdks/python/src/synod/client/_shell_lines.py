"""Finds the shell texts that go on after a failed line. Job files have this rule in `shell-lines.ts` of `libs/wire`."""

import re
from collections.abc import Iterator, Sequence

_SHELL = re.compile(r"(?:.*/)?(?:ba|da|a|k|z)?sh")
_CODE_OPTION = re.compile(r"-[a-zA-Z]*c[a-zA-Z]*")
#: The options of a shell that leave it going on after a failure.
_OTHER_OPTION = re.compile(r"-[a-df-zA-Z]+|--[a-z]*|pipefail|nounset|xtrace")

#: The pieces that mean the same inside double quotes: an escape, backquotes, `${…}` and the start of `$(…)`.
_EXPANSION = r"\\.|`(?:\\.|[^`\\])*`|\$\{[^{}]*\}|\$\("
_SINGLE_QUOTES = r"\$'(?:\\.|[^'\\])*'|'[^']*'"
_COMMENT = r"(?<![^\s;&|(])(?P<comment>#[^\n]*)"
_HERE_DOCUMENT = r"""<<<|<<-?[ \t]*(?P<delimiter>['"][^'"\n]+['"]|[\\A-Za-z_][^\s;&|<>()]*)"""
_OPERATOR = r"&&|\|\||;;&?|;&|\|&|[<>]&|&>|>\|"
_IN_DOUBLE_QUOTES = re.compile(f"{_EXPANSION}|.", re.DOTALL)
_IN_CODE = re.compile(f"{_EXPANSION}|{_SINGLE_QUOTES}|{_COMMENT}|{_HERE_DOCUMENT}|{_OPERATOR}|.", re.DOTALL)
_ENDS_COMMAND = re.compile(r"[\n;&|)]|&&|\|\||;;&?|;&|\|&")

#: The words that may stand before a command, including the head of a function.
_KEYWORDS = re.compile(
    r"^(?:(?:if|then|elif|else|while|until|do|[!{}]|function\s+[\w-]+|[\w-]+\s*\(\))(?:\s+|$|(?=[{(])))*"
)
#: After these words, the previous command was a condition, or belongs to another branch or to a function.
_STARTS_BRANCH = re.compile(r"(?:then|elif|else|do|\})(?:\s|$)")
_ENDS_COMPOUND = re.compile(r"(?:fi|done|esac)(?![\w-])")
_SETS_ERREXIT = re.compile(r"set\s(?:.*\s)?(?:[-+][a-zA-Z]*e[a-zA-Z]*|errexit)(?:\s|$)")
#: `exit 0` doesn't count, because it reports a success whatever came before.
_TAKES_OVER_STATUS = re.compile(r"^(?:exit|return)(?!\s+0$)(?:\s|$)|\$\?|PIPESTATUS")
_ONLY_CONTROLS_SHELL = re.compile(
    r"(?:set|export|unset|local|trap|umask|shopt|true|:|exit|return|break|continue)(?:\s|$)"
)
_ASSIGNMENT = re.compile(r"""\w+\+?=(?:"[^"]*"|'[^']*'|\([^()]*\)|[^\s"'(])*""")
_RUNS_COMMAND = re.compile(r"\$\((?!\()|`")


def ignores_failed_lines(command: str, args: Sequence[str]) -> bool:
    """Whether a shell gets two commands with only a line break between them, and so goes on if the first fails.

    A command doesn't count if it only sets variables or options, or if the text deals with its failure through
    `set -e`, `set +e`, `||`, `$?` or an `exit` other than `exit 0`.
    """
    if not _SHELL.fullmatch(command):
        return False
    for index, word in enumerate(args):
        # An option such as `-e` ends the search too, and then stands in place of the text.
        if not _OTHER_OPTION.fullmatch(word):
            is_code = any(_CODE_OPTION.fullmatch(option) for option in args[:index])
            return is_code and "\n" in word and not word.startswith("#!") and _goes_on_after_failure(word)
    return False


def _goes_on_after_failure(code: str) -> bool:
    may_have_failed = False
    is_handled = False
    is_new_line = False
    for text, end in _commands_in(code):
        if _STARTS_BRANCH.match(text):
            may_have_failed = False
        command = _KEYWORDS.sub("", text)
        if command and not _ENDS_COMPOUND.match(command):
            if may_have_failed and is_new_line and not _TAKES_OVER_STATUS.search(command):
                return True
            if _SETS_ERREXIT.match(command):
                return False
            may_have_failed = not is_handled and _can_fail(command)
            is_new_line = False
        if end == "\n":
            is_new_line = True
        elif end not in (";", "("):
            may_have_failed = False
        # A line that ends with an operator goes on in the next one.
        if end == "||":
            is_handled = True
        elif text and end not in ("&&", "|"):
            is_handled = False
    return False


def _can_fail(command: str) -> bool:
    if re.match(r"case\s", command):
        return False
    is_harmless = _ONLY_CONTROLS_SHELL.match(command) or _ASSIGNMENT.fullmatch(command)
    return not is_harmless or _RUNS_COMMAND.search(command) is not None


def _commands_in(code: str) -> Iterator[tuple[str, str]]:
    """Yield each command with the operator or line break that ends it. Comments and here-documents are dropped."""
    closers: list[str] = []
    delimiters: list[str] = []
    text = ""
    index = 0
    while match := (_IN_DOUBLE_QUOTES if closers[-1:] == ['"'] else _IN_CODE).match(code, index):
        is_quoted = match.re is _IN_DOUBLE_QUOTES
        token = match[0]
        index = match.end()
        if match.lastgroup == "delimiter":
            delimiters.append(re.sub(r"""['"\\]""", "", match["delimiter"]))
        while token == "\n" and not is_quoted and delimiters:
            index = _after_line(delimiters.pop(0), code, index)

        starts_subshell = token == "(" and not code.startswith("(", index) and not text.strip()
        if not closers and (starts_subshell or _ENDS_COMMAND.fullmatch(token)):
            yield text.strip(), token
            text = ""
            continue
        if closers[-1:] == [token]:
            closers.pop()
        elif token == '"':
            closers.append('"')
        elif token == "$(" or (token == "(" and not is_quoted):
            closers.append(")")
        if match.lastgroup != "comment" and token != "\\\n":
            text += token
    yield text.strip(), "\n"


def _after_line(word: str, code: str, start: int) -> int:
    """Return the position after the first line from `start` on that consists of `word`."""
    index = start
    for line in code[start:].split("\n"):
        index += len(line) + 1
        if line.strip() == word:
            break
    return index
