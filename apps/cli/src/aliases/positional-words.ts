import type { Command, Option } from 'commander';
import { FLAG_ALIASES } from './alias-tables.js';

/** A word of the command line that is neither a flag nor the value of one. */
export interface PositionalWord {
  readonly text: string;
  /** Its place in the command line. */
  readonly at: number;
}

/** All such words before `--`, or before a flag that nobody knows: what follows may be its value. */
export function positionalWords(root: Command, argv: readonly string[]): PositionalWord[] {
  const words: PositionalWord[] = [];
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  for (let at = 0; at < end; at += 1) {
    const text = argv[at] ?? '';
    if (!text.startsWith('-') || text === '-') words.push({ text, at });
    else {
      const options = optionsCalled(root, text);
      if (options.length === 0 && /^--(?!help$)[^=]*$/.test(text)) break;
      if (options.length > 0 && options.every((option) => takes(option, argv[at + 1] ?? ''))) at += 1;
    }
  }
  return words;
}

/** Of all commands, as the one that is meant may stand behind its flags. */
function optionsCalled(root: Command, flag: string): Option[] {
  const canonical = Object.keys(FLAG_ALIASES).find((name) => FLAG_ALIASES[name]?.split(' ').includes(flag));
  return commandsBelow(root)
    .flatMap((command) => command.options)
    .filter(({ short, long }) => short === flag || long === flag || long === canonical);
}

/** Whether the next word is the value of the flag. Values that may be left out are durations. */
function takes({ required, optional }: Option, next: string): boolean {
  return required || (optional && /^\d/.test(next));
}

function commandsBelow(command: Command): Command[] {
  return [command, ...command.commands.flatMap(commandsBelow)];
}
