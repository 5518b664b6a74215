import type { StepStatus } from '@synod/client';
import { awaitedRunText, isAwaitingRun } from './awaited-run-text.js';
import { paintState } from './colours.js';
import type { Paint } from './colours.js';
import { listedDescription } from './description-text.js';
import { innerTitle, omittedText } from './graph-step.js';
import type { GraphStep, InnerWorkflows } from './graph-step.js';
import { stepSignalText } from './signal-text.js';

/**
 * The most vertical connecting lines to draw side by side. A graph that needs more would be unreadable, so each step's
 * dependencies are then listed by name instead.
 */
const MAX_LANES = 16;
const MAX_NAMED = 6;

/** The connecting lines beside one step: those in its own row, and those that pass its inner steps. */
interface Lanes {
  readonly own: string;
  readonly below: string;
}

/**
 * Draws a workflow as text: one step per line, below its dependencies and connected to them by lines. The steps of a
 * nested workflow follow their step, indented.
 */
export function graphText(steps: readonly GraphStep[], paint: Paint): string {
  return asText(stepLines(steps, paint));
}

/** Draws the workflows that a step runs for its items. */
export function itemsText(items: InnerWorkflows, paint: Paint): string {
  return asText(innerLines(items, paint));
}

function asText(lines: readonly string[]): string {
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}

function stepLines(given: readonly GraphStep[], paint: Paint): string[] {
  const steps = [...given].sort((left, right) => left.stage - right.stage);
  const drawn = drawLanes(steps) ?? steps.map(() => ({ own: '●', below: '' }));
  const drawnWidth = Math.max(...drawn.map(({ own }) => own.length));
  const nameWidth = Math.max(...steps.map(({ name }) => name.length));
  return steps.flatMap((step, row) => {
    const { own, below } = drawn[row] as Lanes;
    const word = step.awaitedSignal === undefined && !isAwaitingRun(step) ? step.state : 'waiting';
    const state = paintState(paint, word) + ' '.repeat('succeeded'.length - word.length);
    const notes = [listedDescription(step.description), step.reason || rulesText(step)].filter(Boolean).join(' · ');
    return [
      `${own.padEnd(drawnWidth)}  ${step.name.padEnd(nameWidth)}  ${state}  ${notes}`,
      ...innerLines(step, paint).map((line) => `${below.padEnd(drawnWidth)}    ${line}`),
    ];
  });
}

function innerLines(inner: Partial<InnerWorkflows>, paint: Paint): string[] {
  const lines = (inner.workflows ?? []).flatMap((workflow) => {
    const steps = stepLines(workflow.steps, paint);
    const isItem = inner.omitted !== undefined;
    if (!isItem) return steps;
    return [
      `${innerTitle(workflow)}: ${paintState(paint, workflow.state)}  ${workflow.failure ?? ''}`,
      ...steps.map((line) => `  ${line}`),
    ];
  });
  const omitted = omittedText(inner);
  return omitted === undefined ? lines : [...lines, omitted];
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
function drawLanes(steps: readonly StepStatus[]): readonly Lanes[] | undefined {
  const lastNeeded = new Map(steps.flatMap(({ needs }, row) => Object.keys(needs).map((name) => [name, row] as const)));
  let lanes: readonly string[] = [];
  const rows: Lanes[] = [];
  for (const [row, { name, needs }] of steps.entries()) {
    const joined = lanes.flatMap((holder, lane) => (Object.hasOwn(needs, holder) ? [lane] : []));
    const below = lanes.map((holder) => (lastNeeded.get(holder) === row ? '' : holder));
    const own = joined.find((lane) => below[lane] === '') ?? [...below, ''].indexOf('');
    if (own >= MAX_LANES) return undefined;
    below[own] = lastNeeded.has(name) ? name : '';
    const passing = below.map((holder) => (holder === '' ? ' ' : '│'));
    rows.push({ own: drawRow(below, own, joined), below: passing.join(' ').trimEnd() });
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
