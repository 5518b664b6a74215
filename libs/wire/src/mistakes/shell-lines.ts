// Job files and the workflow builder share this rule. The Python library has a copy in `client/_shell_lines.py`.

/** One command of a shell text. */
interface Command {
  readonly text: string;
  /** The operator or line break that ends the command. */
  readonly end: string;
}

const SHELL = /(?:^|\/)(?:ba|da|a|k|z)?sh$/;
const CODE_OPTION = /^-[a-zA-Z]*c[a-zA-Z]*$/;
/** The options of a shell that leave it going on after a failure. */
const OTHER_OPTION = /^(?:-[a-df-zA-Z]+|--[a-z]*|pipefail|nounset|xtrace)$/;

/** The pieces that mean the same inside double quotes: an escape, backquotes, `${…}` and the start of `$(…)`. */
const EXPANSION = /\\[^]|`(?:\\[^]|[^`\\])*`|\$\{[^{}]*\}|\$\(/.source;
const SINGLE_QUOTES = /\$'(?:\\[^]|[^'\\])*'|'[^']*'/.source;
const COMMENT = /(?<=^|[\s;&|(])(?<comment>#[^\n]*)/.source;
const HERE_DOCUMENT = /<<<|<<-?[ \t]*(?<delimiter>['"][^'"\n]+['"]|[\\A-Za-z_][^\s;&|<>()]*)/.source;
const OPERATOR = /&&|\|\||;;&?|;&|\|&|[<>]&|&>|>\|/.source;
const IN_DOUBLE_QUOTES = new RegExp(`${EXPANSION}|[^]`, 'y');
const IN_CODE = new RegExp([EXPANSION, SINGLE_QUOTES, COMMENT, HERE_DOCUMENT, OPERATOR, '[^]'].join('|'), 'y');
const ENDS_COMMAND = /^(?:[\n;&|)]|&&|\|\||;;&?|;&|\|&)$/;

/** The words that may stand before a command, including the head of a function. */
const KEYWORDS = /^(?:(?:if|then|elif|else|while|until|do|[!{}]|function\s+[\w-]+|[\w-]+\s*\(\))(?:\s+|$|(?=[{(])))*/;
/** After these words, the previous command was a condition, or belongs to another branch or to a function. */
const STARTS_BRANCH = /^(?:then|elif|else|do|\})(?:\s|$)/;
const ENDS_COMPOUND = /^(?:fi|done|esac)(?![\w-])/;
/** `set -e` and `set +e` in their usual spellings, such as `set -eux`, `set -u -e` and `set -o errexit`. */
const SETS_ERREXIT = /^set\s(?:.*\s)?(?:[-+][a-zA-Z]*e[a-zA-Z]*|errexit)(?:\s|$)/;
/** `exit 0` doesn't count, because it reports a success whatever came before. */
const TAKES_OVER_STATUS = /^(?:exit|return)(?!\s+0$)(?:\s|$)|\$\?|PIPESTATUS/;
const ONLY_CONTROLS_SHELL = /^(?:set|export|unset|local|trap|umask|shopt|true|:|exit|return|break|continue)(?:\s|$)/;
const ASSIGNMENT = /^\w+\+?=(?:"[^"]*"|'[^']*'|\([^()]*\)|[^\s"'(])*$/;
const RUNS_COMMAND = /\$\((?!\()|`/;

/**
 * Whether a task gives a shell two commands with only a line break between them, so that the second runs although the
 * first has failed. A command doesn't count if it only sets variables or options, or if the text deals with its failure
 * through `set -e`, `set +e`, `||`, `$?` or an `exit` other than `exit 0`.
 */
export function ignoresFailedLines(task: { readonly command?: string; readonly args?: readonly string[] }): boolean {
  const { command = '', args = [] } = task;
  if (!SHELL.test(command)) return false;
  // An option such as `-e` ends the search too, and then stands in place of the text.
  const codeIndex = args.findIndex((word) => !OTHER_OPTION.test(word));
  const code = args[codeIndex];
  if (typeof code !== 'string' || code.startsWith('#!') || !code.includes('\n')) return false;
  return args.slice(0, codeIndex).some((word) => CODE_OPTION.test(word)) && goesOnAfterFailure(code);
}

function goesOnAfterFailure(code: string): boolean {
  let mayHaveFailed = false;
  let isHandled = false;
  let isNewLine = false;
  for (const { text, end } of commandsIn(code)) {
    if (STARTS_BRANCH.test(text)) mayHaveFailed = false;
    const command = text.replace(KEYWORDS, '');
    if (command !== '' && !ENDS_COMPOUND.test(command)) {
      if (mayHaveFailed && isNewLine && !TAKES_OVER_STATUS.test(command)) return true;
      if (SETS_ERREXIT.test(command)) return false;
      mayHaveFailed = !isHandled && canFail(command);
      isNewLine = false;
    }
    if (end === '\n') isNewLine = true;
    else if (end !== ';' && end !== '(') mayHaveFailed = false;
    // A line that ends with an operator goes on in the next one.
    if (end === '||') isHandled = true;
    else if (text !== '' && end !== '&&' && end !== '|') isHandled = false;
  }
  return false;
}

function canFail(command: string): boolean {
  if (/^case\s/.test(command)) return false;
  return RUNS_COMMAND.test(command) || !(ONLY_CONTROLS_SHELL.test(command) || ASSIGNMENT.test(command));
}

/** Splits a text at the operators and line breaks outside quotes and substitutions. Drops comments and here-documents. */
function commandsIn(code: string): Command[] {
  const commands: Command[] = [];
  const closers: string[] = [];
  const delimiters: string[] = [];
  let text = '';
  let index = 0;
  while (index < code.length) {
    const isQuoted = closers.at(-1) === '"';
    const pattern = isQuoted ? IN_DOUBLE_QUOTES : IN_CODE;
    pattern.lastIndex = index;
    const match = pattern.exec(code);
    const token = match?.[0] ?? '';
    const delimiter = match?.groups?.['delimiter'];
    index += token.length;
    if (delimiter !== undefined) delimiters.push(delimiter.replaceAll(/['"\\]/g, ''));
    if (token === '\n' && !isQuoted) for (const word of delimiters.splice(0)) index = afterLine(word, code, index);

    const startsSubshell = token === '(' && code[index] !== '(' && text.trim() === '';
    if (closers.length === 0 && (startsSubshell || ENDS_COMMAND.test(token))) {
      commands.push({ text: text.trim(), end: token });
      text = '';
      continue;
    }
    if (token === closers.at(-1)) closers.pop();
    else if (token === '"') closers.push('"');
    else if (token === '$(' || (token === '(' && !isQuoted)) closers.push(')');
    if (match?.groups?.['comment'] === undefined && token !== '\\\n') text += token;
  }
  return [...commands, { text: text.trim(), end: '\n' }];
}

/** Returns the position after the first line from `start` on that consists of `word`. */
function afterLine(word: string, code: string, start: number): number {
  const line = /[^\n]*\n/y;
  line.lastIndex = start;
  for (let match = line.exec(code); match !== null; match = line.exec(code)) {
    if (match[0].trim() === word) return line.lastIndex;
  }
  return code.length;
}
