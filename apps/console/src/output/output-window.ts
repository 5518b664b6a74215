import type { Query } from '../api/paths.js';
import type { Line, Lines } from '../api/types.js';

export const PAGE_LINES = 200;
/**
 * The most lines of a job's output that the browser keeps. At this limit, scrolling down drops lines from the top, and
 * scrolling up drops lines from the bottom.
 */
export const MAX_LINES = 800;

export type Stream = 'stdout' | 'stderr';
/**
 * A position in a job's output: one byte offset into stdout and one into stderr. In the output of a workflow or an
 * array, the cursor takes their place.
 */
export type OutputPosition = Readonly<Record<Stream, number>> & { readonly cursor?: string | undefined };

interface Stretch {
  readonly lines: readonly Line[];
  readonly from: OutputPosition;
  readonly to: OutputPosition;
}

/** A contiguous range of lines from an attempt's output. */
export interface OutputWindow {
  readonly stretches: readonly Stretch[];
  readonly size: OutputPosition;
  readonly hasEarlier: boolean;
  readonly hasLater: boolean;
  readonly hasEnded: boolean;
  /** True if the output before these lines is no longer stored. */
  readonly isTruncated: boolean;
}

export type Direction = 'earlier' | 'later';

export function linesOf({ stretches }: Pick<OutputWindow, 'stretches'>): Line[] {
  return stretches.flatMap(({ lines }) => lines);
}

export function edgeOf({ stretches }: OutputWindow, direction: Direction): OutputPosition | undefined {
  return direction === 'earlier' ? stretches[0]?.from : stretches.at(-1)?.to;
}

/**
 * Builds the query for one page of lines. Without a position it reads backwards from the end, or forwards from the
 * start.
 */
export function queryFrom(place: OutputPosition | undefined, direction: Direction): Query {
  const from =
    place?.cursor === undefined
      ? { stdoutPosition: place?.stdout, stderrPosition: place?.stderr }
      : { cursor: place.cursor };
  return { ...from, [direction === 'earlier' ? 'tail' : 'limit']: PAGE_LINES };
}

/**
 * Converts one server response to a range of output lines. `isAtEdge` is true for a request without a start position.
 * Such a request reads backwards from the very end of the output, or forwards from the very start.
 */
export function windowOf(answer: Lines, direction: Direction, isAtEdge: boolean): OutputWindow {
  const place = (field: 'from' | 'to' | 'sizeBytes') => ({
    stdout: Number(answer.stdout?.[field] ?? 0),
    stderr: Number(answer.stderr?.[field] ?? 0),
  });
  const edge = (field: 'from' | 'to', cursor: string | undefined) => ({ ...place(field), ...(cursor && { cursor }) });
  return {
    stretches: [{ lines: answer.lines, from: edge('from', answer.fromCursor), to: edge('to', answer.toCursor) }],
    size: place('sizeBytes'),
    hasEarlier: direction === 'earlier' ? answer.more : !isAtEdge,
    hasLater: direction === 'later' ? answer.more : !isAtEdge,
    hasEnded: answer.ended,
    isTruncated: answer.stdout?.truncated === true || answer.stderr?.truncated === true,
  };
}

/**
 * Returns the loaded lines with one more page added: before them if `direction` is `earlier`, and otherwise after them.
 */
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
  // The new lines come before the loaded ones, so they say nothing about whether the job's output has ended. Keep the
  // previous `hasEnded`.
  return { ...added, stretches, hasLater: before.hasLater || dropped, hasEnded: before.hasEnded };
}

function joined(first: readonly Stretch[], second: readonly Stretch[]): Stretch[] {
  // A line that was still incomplete is returned again by the next read, so drop the older copy.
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

export function keyOf({ part = '', attempt = 0, stream, position }: Line): string {
  return `${part}:${attempt}:${stream}:${position}`;
}
