import { UsageError } from '@synod/config';
import type { Command } from 'commander';
import { isJobFileName } from '../job-file/data-file.js';
import { FLAG_ALIASES, SHORT_FLAGS, LIST_ADVICE, RUN_ADVICE } from './alias-tables.js';
import { commandOf, commandPath } from './command-path.js';
import { positionalWords } from './positional-words.js';

/**
 * Adds short forms such as `-o` to a command's flags. Skips commands such as `synod run`, whose arguments are a program
 * to run, because a short flag there is probably meant for that program.
 */
export function addShortFlags(command: Command): void {
  if (takesCommand(command)) return;
  for (const option of command.options) {
    const letter = SHORT_FLAGS[option.long ?? ''];
    if (letter === undefined || option.short !== undefined) continue;
    if (command.options.some(({ short }) => short === letter)) continue;
    option.short = letter;
    option.flags = `${letter}, ${option.flags}`;
  }
}

const takesCommand = (command: Command): boolean => placeOfCommand(command) !== -1;

const placeOfCommand = ({ registeredArguments }: Command): number =>
  registeredArguments.findIndex((argument) => argument.name() === 'command');

/**
 * Finds flags that are probably meant for the user's program and not for synod, such as `-l` in `synod run ls -l`.
 * These are the flags that follow the program's name when the user has left out `--`.
 */
function foreignFlags(root: Command, argv: readonly string[]): readonly string[] {
  const command = commandOf(root, argv);
  if (!takesCommand(command) || argv.includes('--')) return [];
  const first = positionalWords(root, argv)[commandPath(root, argv).length + placeOfCommand(command)];
  if (first === undefined || isJobFileName(first.text)) return [];
  return argv.slice(first.at).filter((word) => word.startsWith('-'));
}

/**
 * Refuses a line like `run kubectl get pods -o json`, where synod would otherwise consume a short flag meant for the
 * user's command.
 */
export function refuseAmbiguousShortFlags(root: Command, argv: readonly string[]): void {
  const letters = Object.values(SHORT_FLAGS);
  const foreign = foreignFlags(root, argv).find((word) => letters.includes(word.slice(0, 2)));
  if (foreign !== undefined) throw new UsageError({ code: 'unknownFlag', option: foreign }, `unknown flag ${foreign}`);
}

/**
 * Adds a hint to an "unknown flag" error. If the flag is known from another tool, the hint names synod's equivalent. If
 * the flag seems meant for the program that the user wants to run, the hint says to put `--` before that program.
 */
export function withFlagAdvice(error: unknown, root: Command, argv: readonly string[]): unknown {
  if (!(error instanceof UsageError) || error.code !== 'unknownFlag') return error;
  const { option: typed = '' } = error.facts;
  const command = commandOf(root, argv);
  const advice = foreignFlags(root, argv).includes(typed)
    ? `flags of the command itself go behind --, as in: synod ${commandPath(root, argv).join(' ')} -- ls -l`
    : adviceOn(command, typed);
  return advice === undefined ? error : new UsageError(error.facts, `unknown flag ${typed}; ${advice}`);
}

function adviceOn(command: Command, typed: string): string | undefined {
  const flags = [command, ...ancestors(command)].flatMap(({ options }) => options.map(({ long }) => long));
  const isTyped = ([, names]: readonly [string, string]): boolean => names.split(' ').includes(typed);
  const meant = [...Object.entries(FLAG_ALIASES), ...Object.entries(SHORT_FLAGS)].find(
    (it) => isTyped(it) && flags.includes(it[0].split(' ')[0]),
  );
  if (meant !== undefined) return `did you mean ${meant[0]}?`;
  const isList = command.registeredArguments.length === 0;
  return Object.entries(takesCommand(command) ? RUN_ADVICE : isList ? LIST_ADVICE : {}).find(([names]) =>
    names.split(' ').includes(typed),
  )?.[1];
}

function ancestors({ parent }: Command): Command[] {
  return parent === null ? [] : [parent, ...ancestors(parent)];
}
