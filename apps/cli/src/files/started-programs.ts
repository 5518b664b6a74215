import type { ExecTaskSpec } from '@synod/client';

// Recognises the usual ways to start a file of the working directory, without being a parser of the shell's language.
// In doubt it finds nothing, because a wrong notice is worse than none.

const SHELL = /(?:^|[/ ])(?:ba|da|a|k|z)?sh\b/;
const RELATIVE_PATH = /^[\w.@+-]+(?:\/[\w.@+-]+)+$/;
/** Matches the words that may stand before a command's program. */
const PREFIX = /^(?:\w+=\S*|exec|env|time|nohup|nice|if|then|elif|else|while|until|do|!|\{)$/;
/** Matches commands after which a path means another file, or the file has changed. */
const CHANGES_FILES = /(?:^|[\s;&|(])(?:cd|pushd|chmod|dos2unix)\s/;

/** Returns the relative paths that a task starts as programs, such as `./etl.sh`. */
export function startedPrograms(task: ExecTaskSpec): string[] {
  const text = shellTextOf(task);
  const programs = text === undefined ? [task.command] : programsIn(text);
  return programs.filter((program) => RELATIVE_PATH.test(program));
}

function shellTextOf({ command, args = [], script }: ExecTaskSpec): string | undefined {
  if (!script) return SHELL.test(command) && /^-\w*c$/.test(args[0] ?? '') ? args[1] : undefined;
  const interpreter = /^\s*#!(.*)/.exec(script)?.[1];
  return interpreter === undefined || SHELL.test(interpreter) ? script : undefined;
}

function programsIn(text: string): string[] {
  const [beforeHereDocument = ''] = text.split('<<', 1);
  const [unchanged = ''] = beforeHereDocument
    .replaceAll('\\\n', ' ')
    .replaceAll(/"[^"]*"|'[^']*'|(?<=^|\s)#.*|=\([^)]*\)/g, withoutQuotes)
    .split(CHANGES_FILES, 1);
  return unchanged.split(/[\n;&|(]/).flatMap((command) => {
    const words = command.split(/\s+/).filter((word) => word !== '');
    return words.find((word) => !PREFIX.test(word)) ?? [];
  });
}

/** Keeps a quoted path, and replaces any other quoted text, comment or array by a word that is no path. */
function withoutQuotes(text: string): string {
  const inner = text.slice(1, -1);
  return /^["']/.test(text) && RELATIVE_PATH.test(inner) ? inner : '_';
}
