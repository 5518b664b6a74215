import type { StepStatus } from '@synod/client';
import { awaitedRunText, isAwaitingRun } from './awaited-run-text.js';
import { innerTitle, omittedText } from './graph-step.js';
import type { GraphStep, InnerWorkflows } from './graph-step.js';
import { stepSignalText } from './signal-text.js';

const BOX_HEIGHT = 44;
const ROW_GAP = 20;
const COLUMN_GAP = 56;
const CHARACTER_WIDTH = 8;
const FILLS: Readonly<Record<string, string>> = {
  ready: '#eef4ff',
  running: '#bfdbfe',
  succeeded: '#bbf7d0',
  failed: '#fecaca',
  cancelled: '#fde68a',
  skipped: '#e5e7eb',
};

const ALLOWED_FAILURE_FILL = '#fed7aa';

interface Box {
  readonly step: StepStatus;
  readonly x: number;
  readonly y: number;
}

/** The picture of one workflow, with its origin at the top left. */
interface Panel {
  readonly width: number;
  readonly height: number;
  readonly elements: readonly string[];
}

/**
 * Draws a workflow as SVG, with its stages from left to right. A dependency on an outcome other than `succeeded` is
 * dashed. Each nested workflow is drawn below, under its name.
 */
export function graphSvg(steps: readonly GraphStep[]): string {
  return documentOf(panelsOf(steps));
}

/** Draws the workflows that a step runs for its items. */
export function itemsSvg(items: InnerWorkflows): string {
  return documentOf(innerPanels(items));
}

function documentOf(panels: readonly Panel[]): string {
  const width = Math.max(0, ...panels.map((panel) => panel.width));
  let height = 0;
  const drawn = panels.map((panel) => {
    const y = height;
    height += panel.height;
    const elements = panel.elements.join('\n');
    return y === 0 ? elements : `<g transform="translate(0 ${y})">\n${elements}\n</g>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="monospace" font-size="13">`,
    '<marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="8" markerHeight="8" orient="auto"><path d="M0 0L8 4L0 8z" fill="#555"/></marker>',
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...drawn,
    '</svg>\n',
  ].join('\n');
}

function panelsOf(steps: readonly GraphStep[]): Panel[] {
  return steps.length === 0 ? [] : [stepsPanel(steps), ...steps.flatMap(innerPanels)];
}

function innerPanels(inner: Partial<InnerWorkflows>): Panel[] {
  const panels = (inner.workflows ?? []).flatMap((workflow) => [
    caption(`${innerTitle(workflow)}: ${workflow.state}`),
    ...panelsOf(workflow.steps),
  ]);
  const omitted = omittedText(inner);
  return inner.omitted && omitted ? [...panels, caption(`${innerTitle(inner.omitted)}: ${omitted}`)] : panels;
}

function caption(text: string): Panel {
  return {
    width: CHARACTER_WIDTH * text.length + 2 * ROW_GAP,
    height: ROW_GAP,
    elements: [`<text x="${ROW_GAP}" y="14" font-weight="bold">${escaped(text)}</text>`],
  };
}

function stepsPanel(steps: readonly StepStatus[]): Panel {
  const boxWidth = CHARACTER_WIDTH * (3 + Math.max('succeeded'.length, ...steps.map(({ name }) => name.length)));
  const rows: number[] = [];
  const boxes = steps.map((step): Box => {
    const row = rows[step.stage] ?? 0;
    rows[step.stage] = row + 1;
    return { step, x: ROW_GAP + step.stage * (boxWidth + COLUMN_GAP), y: ROW_GAP + row * (BOX_HEIGHT + ROW_GAP) };
  });
  const byName = new Map(boxes.map((box) => [box.step.name, box]));
  const edges = boxes.flatMap((to) =>
    Object.entries(to.step.needs).map(([name, end]) => edge(byName.get(name) as Box, to, boxWidth, end)),
  );
  const width = Math.max(...boxes.map(({ x }) => x)) + boxWidth + ROW_GAP;
  const height = Math.max(...boxes.map(({ y }) => y)) + BOX_HEIGHT + ROW_GAP;
  return { width, height, elements: [...edges, ...boxes.map((box) => node(box, boxWidth))] };
}

/** Draws a dependency arrow. An arrow that skips columns runs in the gap between two rows, so that no box hides it. */
function edge(from: Box, to: Box, boxWidth: number, end: string): string {
  const x = from.x + boxWidth;
  const y = from.y + BOX_HEIGHT / 2;
  const toY = to.y + BOX_HEIGHT / 2;
  const bend = (rise: number): string => `c${COLUMN_GAP / 2} 0 ${COLUMN_GAP / 2} ${rise} ${COLUMN_GAP} ${rise}`;
  const gapY = to.y - ROW_GAP / 2;
  const way = to.x - x === COLUMN_GAP ? bend(toY - y) : `${bend(gapY - y)}H${to.x - COLUMN_GAP}${bend(toY - gapY)}`;
  const dashes = end === 'succeeded' ? '' : ' stroke-dasharray="4 3"';
  return `<path d="M${x} ${y}${way}" fill="none" stroke="#555"${dashes} marker-end="url(#arrow)"><title>${escaped(end)}</title></path>`;
}

function node({ step, x, y }: Box, width: number): string {
  const { name, description, state, reason, awaitedSignal, awaitedRun } = step;
  const wait = awaitedRun === undefined ? stepSignalText(step) : awaitedRunText(awaitedRun);
  const word = isAwaitingRun(step) ? 'waiting' : step.markedSucceeded ? 'marked' : state;
  const fill = step.allowedFailures === undefined ? (FILLS[state] ?? '#fff') : ALLOWED_FAILURE_FILL;
  const tooltip = [description, reason || wait || state].filter(Boolean).join(' · ');
  return [
    `<g transform="translate(${x} ${y})"><title>${escaped(tooltip)}</title>`,
    `<rect width="${width}" height="${BOX_HEIGHT}" rx="6" fill="${fill}" stroke="#555"/>`,
    `<text x="12" y="19" font-weight="bold">${escaped(name)}</text><text x="12" y="35">${awaitedSignal === undefined ? word : 'signal?'}</text></g>`,
  ].join('');
}

function escaped(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ').replaceAll(/[<>&]/g, (character) => `&#${character.charCodeAt(0)};`);
}
