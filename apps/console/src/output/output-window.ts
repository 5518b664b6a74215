import type { Query } from '../api/paths.js';
import type { Line, Lines } from '../api/types.js';

export const PAGE_LINES = 200;
/** What the browser holds of an output of any size; the far end is dropped. */
export const MAX_LINES = 800;

export type Stream = 'stdout' | 'stderr';
/** In bytes of each stream. */
export type Place = Readonly<Record<Stream, number>>;

interface Stretch {
  readonly lines: readonly Line[];
  readonly from: Place;
  readonly to: Place;
}

/** Lines that follow each other, somewhere in the output of an attempt. */
export interface OutputWindow {
  readonly stretches: readonly Stretch[];
  readonly size: Place;
  readonly hasEarlier: boolean;
  readonly hasLater: boolean;
  readonly hasEnded: boolean;
  /** Output before these lines is no longer kept. */
  readonly isTruncated: boolean;
}

export type Direction = 'earlier' | 'later';

export function linesOf({ stretches }: Pick<OutputWindow, 'stretches'>): Line[] {
  return stretches.flatMap(({ lines }) => lines);
}

export function edgeOf({ stretches }: OutputWindow, direction: Direction): Place | undefined {
  return direction === 'earlier' ? stretches[0]?.from : stretches.at(-1)?.to;
}

/** Without a place: from the end backwards, or from the start on. */
export function queryFrom(place: Place | undefined, direction: Direction): Query {
  return {
    stdoutPosition: place?.stdout,
    stderrPosition: place?.stderr,
    [direction === 'earlier' ? 'tail' : 'limit']: PAGE_LINES,
  };
}

/** The window of one answer. `isAtEdge`: it was read from the very end, or the very start. */
export function windowOf(answer: Lines, direction: Direction, isAtEdge: boolean): OutputWindow {
  const place = (field: 'from' | 'to' | 'sizeBytes') => ({
    stdout: Number(answer.stdout?.[field] ?? 0),
    stderr: Number(answer.stderr?.[field] ?? 0),
  });
  return {
    stretches: [{ lines: answer.lines, from: place('from'), to: place('to') }],
    size: place('sizeBytes'),
    hasEarlier: direction === 'earlier' ? answer.more : !isAtEdge,
    hasLater: direction === 'later' ? answer.more : !isAtEdge,
    hasEnded: answer.ended,
    isTruncated: answer.stdout?.truncated === true || answer.stderr?.truncated === true,
  };
}

/** With the answer that was read on from one of its edges. */
export function extended(before: OutputWindow, answer: Lines, direction: Direction): OutputWindow {
  const added = windowOf(answer, direction, false);
  const isLater = direction === 'later';
  const stretches = isLater ? joined(before.stretches, added.stretches) : joined(added.stretches, before.stretches);
  const count = stretches.length;
  while (stretches.length > 1 && linesOf({ stretches }).length > MAX_LINES) stretches.splice(isLater ? 0 : -1, 1);
  const dropped = stretches.length < count;
  if (isLater)
    return {
      ...added,
      stretches,
      hasEarlier: before.hasEarlier || dropped,
      isTruncated: before.isTruncated || added.isTruncated,
    };
  // Only reading on can tell that the last line is there.
  return { ...added, stretches, hasLater: before.hasLater || dropped, hasEnded: before.hasEnded };
}

function joined(first: readonly Stretch[], second: readonly Stretch[]): Stretch[] {
  // A line that was still growing comes again.
  const again = new Set(linesOf({ stretches: second }).map(keyOf));
  const kept = first.map((stretch) => ({ ...stretch, lines: stretch.lines.filter((line) => !again.has(keyOf(line))) }));
  const left = kept.at(-1);
  const right = second[0];
  if (left === undefined || right === undefined || left.lines.length + right.lines.length > PAGE_LINES)
    return [...kept, ...second];
  return [
    ...kept.slice(0, -1),
    { from: left.from, to: right.to, lines: [...left.lines, ...right.lines] },
    ...second.slice(1),
  ];
}

export function keyOf({ stream, position }: Line): string {
  return `${stream}:${position}`;
}
