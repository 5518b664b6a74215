import type { ExecTaskSpec } from '@synod/client';

// A container that a job starts by itself is no child of the job's process, so the agent can't stop it. This file
// recognises the usual ways to write that, without being a parser of the shell's language.

const ENGINE = /(?:^|\/)(docker|podman)$/;
/** Programs whose arguments are text, and never a command. */
const TAKES_TEXT = /(?:^|\/)(?:echo|printf|print|logger|grep|pgrep|pkill|man)$/;
/** The words that may stand between the engine's name and `run`, apart from flags. */
const GROUPS: readonly string[] = ['container', 'compose'];

/** Returns `docker run` or `podman run` if the task's command line or script seems to call that. */
export function engineRunIn({ command, script, args = [] }: ExecTaskSpec): string | undefined {
  const text = script ?? [command, ...args].join(' ');
  if (!/docker|podman/.test(text)) return undefined;
  const commands = text
    .replaceAll('\\\n', ' ')
    .replaceAll(/(^|\s)#.*/g, '$1')
    .split(/[\n;&|(`]/);
  for (const words of commands.map((it) => it.split(/[\s"',[\]]+/))) {
    const at = words.findIndex((word, index) => ENGINE.test(word) && isRun(words, index + 1));
    if (at === -1 || words.slice(0, at).some((word) => TAKES_TEXT.test(word))) continue;
    return `${ENGINE.exec(words[at] ?? '')?.[1]} run`;
  }
  return undefined;
}

/** Whether the engine's arguments, which begin at `start`, name the subcommand `run`. */
function isRun(words: readonly string[], start: number): boolean {
  let mayBeValue = false;
  for (let index = start; index < words.length; index += 1) {
    const word = words[index] ?? '';
    if (word === 'run') return true;
    if (!word.startsWith('-') && !mayBeValue && !GROUPS.includes(word)) return false;
    mayBeValue = word.startsWith('-') && !word.includes('=');
  }
  return false;
}

/** Returns the rest of a sentence about a job that calls `call`. `instead` is what to write in its place. */
export function engineRunText(call: string, instead: string): string {
  return (
    `calls ${call}, whose container can go on after a cancellation, a timeout or the loss of its worker, even while ` +
    `the job runs elsewhere: use ${instead}, and Synod stops the container too`
  );
}
