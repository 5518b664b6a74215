import { nearestName } from '@synod/config';
import type { Command } from 'commander';
import { THINGS } from './alias-tables.js';
import { childOf, commandOf } from './command-path.js';

/** What typed words may mean. */
export interface Meaning {
  /** A command of ours, which may bring flags. */
  readonly ours: string;
  /** How many of the typed words it stands for. */
  readonly used: number;
  /** Whether it is only to be suggested. */
  readonly isNear: boolean;
}

const JOB_ID = /^j[0-9a-z]{16}$/;

/** Commands that are meant by words that name none of ours; those that take as many arguments as there are, if any does. */
export function meaningsOf(root: Command, words: readonly string[]): readonly Meaning[] {
  const all = allMeanings(root, words);
  const fitting = all.filter(({ ours, used }) => {
    const { registeredArguments: taken } = commandOf(root, ours.split(' '));
    const least = taken.filter(({ required }) => required).length;
    const most = taken.at(-1)?.variadic === true ? Infinity : taken.length;
    return words.length - used >= least && words.length - used <= most;
  });
  return fitting.length > 0 ? fitting : all;
}

/** The thing may stand before what is done to it, `queue pause`, or behind it, `pause queue`, or be left out. */
function allMeanings(root: Command, words: readonly string[]): readonly Meaning[] {
  const [first = '', second = ''] = words;
  const thing = thingOf(first);
  if (thing !== undefined) {
    const found = commandsOf(root, thing, second, 2);
    return found.length > 0 ? found : ofThingAlone(root, thing, words);
  }
  const [only, another] = childOf(root, first)?.commands ?? [];
  if (only !== undefined && another === undefined && second !== '' && !isSlip(second, [only]))
    return [{ ours: `${first} ${only.name()}`, used: 1, isNear: true }];
  const behind = thingOf(second);
  const named = behind === undefined ? [] : commandsOf(root, behind, first, 2);
  if (named.length > 0) return named;
  if (JOB_ID.test(first)) return [{ ours: 'job show', used: 0, isNear: true }];
  const things = words.some((word) => JOB_ID.test(word)) ? ['job'] : Object.keys(THINGS);
  return things.flatMap((it) => commandsOf(root, it, first, 1));
}

function thingOf(word: string): string | undefined {
  return Object.keys(THINGS).find(
    (name) => word !== '' && [name, ...(THINGS[name]?.names.split(' ') ?? [])].includes(word),
  );
}

/** Commands of a thing that the word means: its own, and those of the table. Of its own the name says too little without the thing. */
function commandsOf(root: Command, thing: string, word: string, used: 1 | 2): readonly Meaning[] {
  const group = childOf(root, thing);
  const isOwn = group !== undefined && childOf(group, word) !== undefined;
  const own = isOwn ? [{ ours: `${thing} ${word}`, used, isNear: used === 1 }] : [];
  const listed = Object.entries(THINGS[thing]?.commands ?? {}).flatMap(([ours, text]) => {
    const words = text.split(' ');
    const isNear = words.includes(`${word}?`);
    return isNear || words.includes(word) ? [{ ours, used, isNear }] : [];
  });
  return [...own, ...listed];
}

/** `nodes` lists them; `queue mail` may mean to show one, if the word doesn't come near a command. */
function ofThingAlone(root: Command, thing: string, words: readonly string[]): readonly Meaning[] {
  const [first = '', second] = words;
  const group = childOf(root, first);
  if (second === undefined) return group === undefined ? commandsOf(root, thing, 'list', 1) : [];
  if (isSlip(second, group?.commands ?? [])) return [];
  return commandsOf(root, thing, 'show', 1).map((meaning) => ({ ...meaning, isNear: true }));
}

/** Whether the word was to be one of these commands. */
function isSlip(word: string, commands: readonly Command[]): boolean {
  return nearestName(word, ['help', ...commands.map((command) => command.name())]) !== undefined;
}
