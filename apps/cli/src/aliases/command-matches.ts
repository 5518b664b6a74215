import { nearestName } from '@synod/config';
import type { Command } from 'commander';
import { RESOURCES } from './alias-tables.js';
import { childOf, commandOf } from './command-path.js';

/** What typed words may mean. */
export interface CommandMatch {
  /** A command of ours, which may bring flags. */
  readonly canonical: string;
  /** How many of the typed words it stands for. */
  readonly used: number;
  /** Whether it is only to be suggested. */
  readonly isSuggestion: boolean;
}

const JOB_ID = /^j[0-9a-z]{16}$/;

/** Commands that are meant by words that name none of ours; those that take as many arguments as there are, if any does. */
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

/** The thing may stand before what is done to it, `queue pause`, or behind it, `pause queue`, or be left out. */
function allMatches(root: Command, words: readonly string[]): readonly CommandMatch[] {
  const [first = '', second = ''] = words;
  const resource = resourceOf(first);
  if (resource !== undefined) {
    const found = commandsOf(root, resource, second, 2);
    return found.length > 0 ? found : matchBareResource(root, resource, words);
  }
  const [only, another] = childOf(root, first)?.commands ?? [];
  if (only !== undefined && another === undefined && second !== '' && !isTypo(second, [only]))
    return [{ canonical: `${first} ${only.name()}`, used: 1, isSuggestion: true }];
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

/** Commands of a thing that the word means: its own, and those of the table. Of its own the name says too little without the thing. */
function commandsOf(root: Command, resource: string, word: string, used: 1 | 2): readonly CommandMatch[] {
  const group = childOf(root, resource);
  const isOwn = group !== undefined && childOf(group, word) !== undefined;
  const own = isOwn ? [{ canonical: `${resource} ${word}`, used, isSuggestion: used === 1 }] : [];
  const listed = Object.entries(RESOURCES[resource]?.commands ?? {}).flatMap(([canonical, text]) => {
    const words = text.split(' ');
    const isSuggestion = words.includes(`${word}?`);
    return isSuggestion || words.includes(word) ? [{ canonical, used, isSuggestion }] : [];
  });
  return [...own, ...listed];
}

/** `nodes` lists them; `queue mail` may mean to show one, if the word doesn't come near a command. */
function matchBareResource(root: Command, resource: string, words: readonly string[]): readonly CommandMatch[] {
  const [first = '', second] = words;
  const group = childOf(root, first);
  if (second === undefined) return group === undefined ? commandsOf(root, resource, 'list', 1) : [];
  if (isTypo(second, group?.commands ?? [])) return [];
  return commandsOf(root, resource, 'show', 1).map((match) => ({ ...match, isSuggestion: true }));
}

/** Whether the word was to be one of these commands. */
function isTypo(word: string, commands: readonly Command[]): boolean {
  return nearestName(word, ['help', ...commands.map((command) => command.name())]) !== undefined;
}
