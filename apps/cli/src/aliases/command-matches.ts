import { nearestName } from '@synod/config';
import type { Command } from 'commander';
import { isJobFileName } from '../job-file/data-file.js';
import { RESOURCES } from './alias-tables.js';
import { childOf, commandOf } from './command-path.js';

/** A synod command that the typed words may stand for. */
export interface CommandMatch {
  /** The synod command, possibly with flags, such as `jobs --state running`. */
  readonly canonical: string;
  /** How many of the typed words the command replaces. */
  readonly used: number;
  /** If true, the command is only suggested to the user and never run. */
  readonly isSuggestion: boolean;
}

const JOB_ID = /^j[0-9a-z]{16}$/;

/**
 * Guesses which commands the user meant when the typed words are not a synod command. Guesses that accept the number of
 * arguments that the user typed are preferred: if there are any, the other guesses are dropped.
 */
export function matchCommands(root: Command, words: readonly string[]): readonly CommandMatch[] {
  const all = allMatches(root, words);
  const fitting = all.filter(({ canonical, used }) => {
    const { registeredArguments: taken } = commandOf(root, canonical.split(' '));
    const least = taken.filter(({ required }) => required).length;
    const most = taken.at(-1)?.variadic === true ? Infinity : taken.length;
    return words.length - used >= least && words.length - used <= most;
  });
  return fitting.length > 0 ? fitting : all;
}

/**
 * Finds every command that the typed words could mean. The user may put the resource before the verb (`queue pause`),
 * put it after the verb (`pause queue`), or leave it out (`pause`).
 */
function allMatches(root: Command, words: readonly string[]): readonly CommandMatch[] {
  const [first = '', second = ''] = words;
  const resource = resourceOf(first);
  if (resource !== undefined) {
    const found = commandsOf(root, resource, second, 2);
    return found.length > 0 ? found : matchBareResource(root, resource, words);
  }
  if (first === 'import' && second !== '' && !isTypo(second, commandOf(root, [first]).commands))
    return [{ canonical: isJobFileName(second) ? 'import cronjobs' : 'import crontab', used: 1, isSuggestion: true }];
  const trailingResource = resourceOf(second);
  const named = trailingResource === undefined ? [] : commandsOf(root, trailingResource, first, 2);
  if (named.length > 0) return named;
  if (JOB_ID.test(first)) return [{ canonical: 'job show', used: 0, isSuggestion: true }];
  const resources = words.some((word) => JOB_ID.test(word)) ? ['job'] : Object.keys(RESOURCES);
  return resources.flatMap((it) => commandsOf(root, it, first, 1));
}

function resourceOf(word: string): string | undefined {
  return Object.keys(RESOURCES).find(
    (name) => word !== '' && [name, ...(RESOURCES[name]?.names.split(' ') ?? [])].includes(word),
  );
}

/**
 * Finds the commands that the verb `word` may mean for a resource such as `queue`. The candidates are the subcommand
 * `<resource> <word>`, and every command that has `word` as an alias.
 *
 * `used` is the number of typed words that a match replaces. If it is 1, the subcommand is only suggested and not run,
 * because other resources may have a subcommand of the same name. So is a subcommand whose own name has a `?` in the table.
 */
function commandsOf(root: Command, resource: string, word: string, used: 1 | 2): readonly CommandMatch[] {
  const group = childOf(root, resource);
  const isOwn = group !== undefined && childOf(group, word) !== undefined;
  const listed = Object.entries(RESOURCES[resource]?.commands ?? {}).flatMap(([canonical, text]) => {
    const words = text.split(' ');
    const isSuggestion = words.includes(`${word}?`);
    return isSuggestion || words.includes(word) ? [{ canonical, used, isSuggestion }] : [];
  });
  const canonical = `${resource} ${word}`;
  const isListed = listed.some((match) => match.canonical === canonical && match.isSuggestion);
  return isOwn && !isListed ? [{ canonical, used, isSuggestion: used === 1 }, ...listed] : listed;
}

/**
 * Guesses the command when the user typed a resource name without a verb. For `nodes` alone, the command that lists
 * nodes is run. For `queue mail`, the command `queue show mail` is suggested. Nothing is suggested if the second word
 * looks like a mistyped subcommand.
 */
function matchBareResource(root: Command, resource: string, words: readonly string[]): readonly CommandMatch[] {
  const [first = '', second] = words;
  const group = childOf(root, first);
  if (second === undefined) return group === undefined ? commandsOf(root, resource, 'list', 1) : [];
  if (isTypo(second, group?.commands ?? [])) return [];
  return commandsOf(root, resource, 'show', 1).map((match) => ({ ...match, isSuggestion: true }));
}

/** Whether the word looks like a misspelling of one of the commands. */
function isTypo(word: string, commands: readonly Command[]): boolean {
  return nearestName(word, ['help', ...commands.map((command) => command.name())]) !== undefined;
}
