import { toJson } from '../output/json.js';
import type { Colour, Paint } from '../output/colours.js';
import { withEscapedControls } from '../text/printable.js';
import type { ChangedFile } from './changed-files.js';
import { changedLines, type ChangedLine } from './changed-lines.js';
import type { Difference } from './differences.js';
import type { ShownChange } from './plan.js';

const SIGNS = { create: '+', update: '~', delete: '-' } as const;
const COLOURS: Readonly<Record<string, Colour>> = { '+': 'green', '-': 'red', '~': 'yellow', '!': 'yellow' };

/** From this many items on, only the items that differ are shown of a list. */
const LONG_LIST_ITEMS = 8;

/** The most changed files that are named for one schedule. JSON has them all. */
const MAX_NAMED_FILES = 50;

interface TextOptions {
  /** If true, deletions are marked as needing --prune. */
  readonly needsPrune?: boolean;
  /** If true, --force is given, so conflicts aren't marked as needing it. */
  readonly isForced?: boolean;
}

/** Formats changes for a person. */
export function planText(changes: readonly ShownChange[], paint: Paint, options: TextOptions = {}): string {
  const lines = changes.flatMap((change) => [...changeLines(change, options), '']);
  return lines
    .map((line) => {
      const colour = COLOURS[line.trimStart().charAt(0)];
      // A change may consist of a colour code alone, which a description would otherwise leave out.
      const text = withEscapedControls(line).replaceAll('\n', ' ');
      return `${colour === undefined ? text : paint(colour, text)}\n`;
    })
    .join('');
}

/** Counts changes by their action, as in `1 to create, 2 to update`. */
export function countsText(
  changes: readonly ShownChange[],
  unchanged: number,
  words: Readonly<Record<ShownChange['action'], string>>,
): string {
  const counts = (['create', 'update', 'delete'] as const)
    .map((action) => [changes.filter((change) => change.action === action).length, words[action]] as const)
    .filter(([count]) => count > 0);
  return [...counts.map(([count, word]) => `${count} ${word}`), `${unchanged} unchanged`].join(', ');
}

function changeLines(change: ShownChange, { needsPrune, isForced }: TextOptions): string[] {
  const { action, kind, name, file, differences, secretChanges, conflict } = change;
  const isUnexplained = action === 'update' && differences.length === 0 && !secretChanges;
  const details = [
    ...(conflict === undefined ? [] : [`! ${conflict.message}${isForced ? '' : '; apply needs --force'}`]),
    ...differences.flatMap(differenceLines),
    ...fileLines(change.changedFiles ?? []),
    ...(secretChanges ? ['~ a secret value changes'] : []),
    ...(isUnexplained ? ["~ settings change that can't be shown here"] : []),
  ];
  const note = file ?? (needsPrune ? 'with --prune' : 'no longer in the files');
  return [`${SIGNS[action]} ${kind} ${name} (${note})`, ...details.map((line) => `    ${line}`)];
}

function fileLines(files: readonly ChangedFile[]): string[] {
  const lines = files.slice(0, MAX_NAMED_FILES).map(({ path, action }) => `${SIGNS[action]} file ${path}`);
  return files.length > lines.length ? [...lines, `~ and ${files.length - lines.length} more files`] : lines;
}

function differenceLines({ path, before, after }: Difference): string[] {
  if (isLong(before) || isLong(after)) {
    const lines = changedLines(linesOf(before), linesOf(after));
    const heading = before === undefined ? '+' : after === undefined ? '-' : '~';
    return [`${heading} ${path}:`, ...lines.map(indented)];
  }
  return [
    ...(before === undefined ? [] : [`- ${path}: ${valueText(before)}`]),
    ...(after === undefined ? [] : [`+ ${path}: ${valueText(after)}`]),
  ];
}

function indented({ sign, text }: ChangedLine): string {
  return `    ${sign} ${text}`;
}

function isLong(value: unknown): boolean {
  if (Array.isArray(value)) return value.length >= LONG_LIST_ITEMS;
  return typeof value === 'string' && value.trimEnd().includes('\n');
}

function linesOf(value: unknown): string[] {
  if (value === undefined) return [];
  if (Array.isArray(value)) return value.map(valueText);
  return typeof value === 'string' ? value.replace(/\n$/, '').split('\n') : [valueText(value)];
}

/** Formats a value on one line. A text is quoted only if its beginning or end would otherwise be unclear. */
function valueText(value: unknown): string {
  if (value instanceof Uint8Array) return `(${value.length} bytes)`;
  if (Array.isArray(value)) return `[${value.map(itemText).join(', ')}]`;
  return typeof value === 'string' && /^\S(.*\S)?$/.test(value) ? value : toJson(value, 0);
}

function itemText(item: unknown): string {
  return typeof item === 'string' && /^[^\s,]+$/.test(item) ? item : toJson(item, 0);
}
