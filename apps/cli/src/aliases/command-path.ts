import type { Command } from 'commander';

/** Returns the leading words that name a command, such as `['job', 'show']`. */
export function commandPath(root: Command, words: readonly string[]): readonly string[] {
  const [first = '', ...others] = words;
  const next = childOf(root, first);
  return next === undefined ? [] : [first, ...commandPath(next, others)];
}

/** Returns the command that the leading words name, or `root` if they name none. */
export function commandOf(root: Command, words: readonly string[]): Command {
  const [first = '', ...others] = words;
  const next = childOf(root, first);
  return next === undefined ? root : commandOf(next, others);
}

export function childOf(command: Command, name: string): Command | undefined {
  return command.commands.find((child) => child.name() === name);
}
