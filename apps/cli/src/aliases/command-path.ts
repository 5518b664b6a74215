import type { Command } from 'commander';

/** As many of the first words as name a command: `['job', 'show']`. */
export function commandPath(root: Command, words: readonly string[]): readonly string[] {
  const [first = '', ...others] = words;
  const next = childOf(root, first);
  return next === undefined ? [] : [first, ...commandPath(next, others)];
}

/** The command that the first words name; `root` itself when they name none. */
export function commandOf(root: Command, words: readonly string[]): Command {
  const [first = '', ...others] = words;
  const next = childOf(root, first);
  return next === undefined ? root : commandOf(next, others);
}

export function childOf(command: Command, name: string): Command | undefined {
  return command.commands.find((child) => child.name() === name);
}
