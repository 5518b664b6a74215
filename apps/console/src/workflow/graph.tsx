import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Step } from '../api/types.js';
import { toneOf } from '../components/tones.js';
import { signalOf } from '../text/jobs.js';
import { BOX, layOut } from './graph-layout.js';

const MOST_DRAWN = 200;
const NAME_CHARACTERS = 16;
/** A margin around the graph that leaves room for the focus outline. */
const MARGIN = 4;

export function Graph({ jobId, steps }: { jobId: string; steps: readonly Step[] }) {
  if (steps.length > MOST_DRAWN)
    return <p class="muted">More than {MOST_DRAWN} steps are not drawn. The list has them all.</p>;
  const { width, height, boxes, edges } = layOut(steps);
  return (
    <div class="graph" role="group" aria-label="Steps">
      <svg
        width={width + 2 * MARGIN}
        height={height}
        viewBox={`${-MARGIN} ${-height / 2} ${width + 2 * MARGIN} ${height}`}
      >
        {edges.map(({ from, to, line }) => (
          <path
            key={`${from.name} ${to.name}`}
            d={line}
            class={to.state === 'running' ? 'flows' : `if-${to.needs[from.name]}`}
          >
            <title>
              {to.name} needs {from.name} {to.needs[from.name]}
            </title>
          </path>
        ))}
        {boxes.map(({ step, x, y }) => (
          <a key={step.name} href={withBase(path`/jobs/${jobId}.${step.name}`)} class={toneOf(step.state)}>
            <title>{labelOf(step)}</title>
            <rect x={x} y={y - BOX.height / 2} {...BOX} rx="8" />
            <text class="mono" x={x + 12} y={y - 4}>
              {step.name.length > NAME_CHARACTERS ? `${step.name.slice(0, NAME_CHARACTERS - 1)}…` : step.name}
            </text>
            <text class="state" x={x + 12} y={y + 14}>
              {step.awaitedSignal ? 'awaits a signal' : step.state}
            </text>
          </a>
        ))}
      </svg>
    </div>
  );
}

function labelOf({ name, state, needs, reason, always, awaitedSignal, signal }: Step): string {
  return [
    `${name} ${state ?? 'unknown'}`,
    reason,
    awaitedSignal && `awaits a signal ${awaitedSignal.prompt}`.trim(),
    signal && signalOf(signal),
    always && 'always runs',
    ...Object.entries(needs).map(([need, end]) => `needs ${need} ${end}`),
  ]
    .filter(Boolean)
    .join('; ');
}
