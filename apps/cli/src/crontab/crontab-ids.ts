import { createHash } from 'node:crypto';
import { posix } from 'node:path';

// The most characters of a name that go into a generated schedule id. An id may have 128 characters, so this limit
// leaves room for a prefix and a numeric suffix.
const MAX_NAME = 60;

/**
 * Patterns for the shell syntax that can come before the main program of a crontab command: brackets, `cd`, conditions,
 * variable assignments, and programs that only launch another program.
 */
const BEFORE_PROGRAM = [
  /^[({!]\s*/,
  /^cd(\s+[^\s;&|]+)?\s*(&&|;)\s*/,
  /^(\[\[?|test|command)\s[^&|;]*(&&|\|\||;)\s*/,
  /^if\s[^;]*;\s*then\s+/,
  /^[A-Za-z_][A-Za-z0-9_]*=\S*\s+/,
  /^(exec|nohup|env)\s+/,
];

/** Derives a schedule name from a crontab command: the name of the program that it runs. */
export function nameOf(command: string): string {
  const words = programOf(command.trim()).split(/\s+/);
  const program = posix.basename(words[0] ?? '');
  // The program `run-parts` runs every script in a directory, so its name says nothing about the job. Append the
  // directory's name, as in `run-parts-cron.daily`.
  const folder = program === 'run-parts' ? words.slice(1).find((word) => word.startsWith('/')) : undefined;
  return safeId(folder === undefined ? program : `${program}-${posix.basename(folder)}`, 'job');
}

function programOf(command: string): string {
  for (let rest = command; ;) {
    const before = BEFORE_PROGRAM.map((pattern) => pattern.exec(rest)).find((match) => match !== null);
    if (before === undefined || before[0].length === rest.length) return rest;
    rest = rest.slice(before[0].length);
  }
}

/** Returns an unused schedule id. If the name is taken, appends `-2`, `-3` and so on. */
export function freeId(prefix: string, name: string, isTaken: (id: string) => boolean): string {
  const first = `${prefix}${shortened(name, MAX_NAME)}`;
  for (let number = 1; ; number += 1) {
    const id = number === 1 ? first : `${first}-${number}`;
    if (!isTaken(id)) return id;
  }
}

/**
 * True if `id` is a schedule id that a crontab import could have generated from `prefix` and `name`. A long name is
 * shortened in the id, and two shortened forms match: the truncated name plus a hash, and the truncated name alone,
 * which older versions wrote.
 */
export function isIdOf(id: string, prefix: string, name: string): boolean {
  const names = [shortened(name, MAX_NAME), name.slice(0, MAX_NAME)].map((it) => `${prefix}${it}`);
  return names.some((it) => id.startsWith(it) && /^(?:-\d+)?$/.test(id.slice(it.length)));
}

/** Truncates a long text and appends a hash of the whole, so that two texts with the same beginning stay distinct. */
export function shortened(text: string, maxCharacters: number): string {
  if (text.length <= maxCharacters) return text;
  const hash = createHash('sha256').update(text).digest('hex').slice(0, HASH_CHARACTERS);
  return `${text.slice(0, maxCharacters - HASH_CHARACTERS - 1)}-${hash}`;
}

const HASH_CHARACTERS = 8;

/** Replaces the characters that an id may not contain. Returns `otherwise` if nothing is left. */
export function safeId(text: string, otherwise: string): string {
  return text.replaceAll(/[^A-Za-z0-9._-]+/g, '-').replace(/^[^A-Za-z0-9]+|-+$/g, '') || otherwise;
}
