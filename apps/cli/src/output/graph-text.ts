import type { StepStatus } from '@synod/client';
import { awaitedRunText, isAwaitingRun } from './awaited-run-text.js';
import { paintState } from './colours.js';
import type { Paint } from './colours.js';
import { stepSignalText } from './signal-text.js';

/**
 * The most vertical connecting lines to draw side by side. A graph that needs more would be unreadable, so each step's
 * dependencies are then listed by name instead.
 */
const MAX_LANES = 16;
const MAX_NAMED = 6;

/** Draws a workflow as text: one step per line, below its dependencies and connected to them by lines. */
export function graphText(given: readonly StepStatus[], paint: Paint): string {
  const steps = [...given].sort((left, right) => left.stage - right.stage);
  const drawn = drawLanes(steps) ?? steps.map(() => '●');
  const drawnWidth = Math.max(...drawn.map(({ length }) => length));
  const nameWidth = Math.max(...steps.map(({ name }) => name.length));
  const lines = steps.map((step, row) => {
    const word = step.awaitedSignal === undefined && !isAwaitingRun(step) ? step.state : 'waiting';
    const state = paintState(paint, word) + ' '.repeat('succeeded'.length - word.length);
    return `${drawn[row]?.padEnd(drawnWidth)}  ${step.name.padEnd(nameWidth)}  ${state}  ${step.reason.replaceAll('\n', ' ') || rulesText(step)}`.trimEnd();
  });
  return `${lines.join('\n')}\n`;
}

function rulesText(step: StepStatus): string {
  return [
    step.always ? 'always' : '',
    needsText(step),
    step.awaitedRun ? awaitedRunText(step.awaitedRun) : '',
    stepSignalText(step),
  ]
    .filter((text) => text !== '')
    .join('; ');
}

function needsText({ needs }: StepStatus): string {
  const all = Object.entries(needs).map(([name, end]) => (end === 'succeeded' ? name : `${name} (${end})`));
  const more = all.length > MAX_NAMED ? ` and ${all.length - MAX_NAMED} more` : '';
  return all.length === 0 ? '' : `needs ${all.slice(0, MAX_NAMED).join(', ')}${more}`;
}

/**
 * Draws the connecting lines. Each step occupies a vertical lane from its own row down to its last dependent. Returns
 * undefined if that needs too many lanes.
 */
function drawLanes(steps: readonly StepStatus[]): readonly string[] | undefined {
  const lastNeeded = new Map(steps.flatMap(({ needs }, row) => Object.keys(needs).map((name) => [name, row] as const)));
  let lanes: readonly string[] = [];
  const rows: string[] = [];
  for (const [row, { name, needs }] of steps.entries()) {
    const joined = lanes.flatMap((holder, lane) => (Object.hasOwn(needs, holder) ? [lane] : []));
    const below = lanes.map((holder) => (lastNeeded.get(holder) === row ? '' : holder));
    const own = joined.find((lane) => below[lane] === '') ?? [...below, ''].indexOf('');
    if (own >= MAX_LANES) return undefined;
    below[own] = lastNeeded.has(name) ? name : '';
    rows.push(drawRow(below, own, joined));
    lanes = below;
  }
  return rows;
}

function drawRow(below: readonly string[], own: number, joined: readonly number[]): string {
  const first = Math.min(own, ...joined);
  const last = Math.max(own, ...joined);
  const cells = below.map((holder, lane) => {
    const across = lane >= first && lane < last ? '─' : ' ';
    if (lane === own) return `●${across}`;
    if (!joined.includes(lane)) return (holder === '' ? across : '│') + across;
    return (holder === '' ? '╰┴╯' : '├┼┤').charAt(lane === first ? 0 : lane === last ? 2 : 1) + across;
  });
  return cells.join('').trimEnd();
}
