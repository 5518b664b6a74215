import type { ExecTaskSpec } from '@synod/client';

const SHEBANG = /^\s*#!/;
/** This `#!` line changes nothing about how the text is run. */
const PLAIN_SH = /^#! ?\/bin\/sh\n/;

/**
 * Returns the task for the text of an `exec` or `--on-failure`. `sh -c` runs the text, unless a `#!` line asks for
 * something else. Only then does the job need a cluster and an agent that support scripts.
 */
export function shellTask(text: string): ExecTaskSpec {
  if (SHEBANG.test(text) && !PLAIN_SH.test(text)) return { command: '', script: text };
  return { command: 'sh', args: ['-c', text] };
}

const SHELL = /(^|\/)(ba|da|a|k|z)?sh$/;
/** Matches `set -e` in its usual spellings, such as `set -eux`, `set -u -e` and `set -o errexit`. */
const SET_ERREXIT = /(^|[;&\s])set\s+([^;&\n]*\s)?(-[a-zA-Z]*e[a-zA-Z]*|-[a-zA-Z]*o\s+errexit)\b/;

/** Whether the task gives a shell several lines, and the shell would go on after one of them has failed. */
export function ignoresFailedLines({ command, args = [] }: ExecTaskSpec): boolean {
  const [option, text = ''] = args;
  if (!SHELL.test(command) || option !== '-c' || PLAIN_SH.test(text)) return false;
  const lines = text
    .replaceAll('\\\n', ' ')
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line));
  return lines.length > 1 && !lines.some((line) => SET_ERREXIT.test(line));
}
