import type { ComponentChildren as Children } from 'preact';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Parts } from '../api/types.js';
import { Card } from '../components/layout.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { number, spaced } from '../text/format.js';
import { shownStateOf } from './step-graph.js';

const STATES = [
  'succeeded',
  'succeededWithFailures',
  'failed',
  'skipped',
  'cancelled',
  'running',
  'ready',
  'awaitsApproval',
  'awaitsRun',
  'awaitsTurn',
  'polling',
  'waiting',
] as const;
const LABELS: Readonly<Record<string, string>> = {
  awaitsApproval: 'awaiting approval',
  awaitsRun: 'awaiting a run',
  awaitsTurn: 'awaiting the run’s turn',
};
const MAX_FAILED_RANGES = 20;

/** A card that counts the steps or tasks in each state, above their graph or map. */
export function Progress({ jobId, parts, children }: { jobId: string; parts: Parts; children: Children }) {
  const { size, waiting, ready, running, steps, failedIndexes } = parts;
  const counts = countsOf(parts);
  const present = STATES.filter((state) => counts[state]);
  return (
    <Card title="Progress" actions={`${number(size - waiting - ready - running)} of ${number(size)} ended`}>
      <div class="track progress">
        {present.map((state) => (
          <i key={state} class={state === 'waiting' ? undefined : toneOf(state)} style={{ flexGrow: counts[state] }} />
        ))}
      </div>
      <p class="row legend state-counts">
        {present.map((state) => (
          <span key={state}>
            <span aria-hidden="true">
              <OutcomeMark state={state} />
            </span>{' '}
            {number(counts[state] ?? 0)} {LABELS[state] ?? spaced(state)}
          </span>
        ))}
      </p>
      {failedIndexes && <FailedIndexes jobId={jobId} ranges={failedIndexes.split(',')} />}
      {parts.warning && <p class="note warn">Warning: {parts.warning}.</p>}
      {steps
        .filter(({ warning }) => warning)
        .map(({ name, warning }) => (
          <p key={name} class="note warn">
            Step <strong>{name}</strong>: {warning}.
          </p>
        ))}
      {steps
        .filter(({ markedSucceeded }) => markedSucceeded)
        .map(({ name }) => (
          <p key={name} class="note idle">
            Step <strong>{name}</strong> was marked as succeeded by hand, so it has no result.
          </p>
        ))}
      {children}
    </Card>
  );
}

/** Counts the steps by the state that they are shown in, which the API's counts don't know, or else the tasks. */
function countsOf(parts: Parts): Partial<Record<(typeof STATES)[number], number>> {
  if (parts.steps.length === 0) return parts;
  const shown = parts.steps.map(shownStateOf);
  return Object.fromEntries(STATES.map((state) => [state, shown.filter((it) => it === state).length]));
}

/** Links each range of failed indexes, such as `17-19`, to its first task. */
function FailedIndexes({ jobId, ranges }: { jobId: string; ranges: readonly string[] }) {
  return (
    <p>
      Failed indexes:{' '}
      {ranges.slice(0, MAX_FAILED_RANGES).map((range, position) => (
        <span key={range}>
          {position > 0 && ', '}
          <a href={withBase(path`/jobs/${jobId}.${range.replace(/-.*/, '')}`)}>{range}</a>
        </span>
      ))}
      {ranges.length > MAX_FAILED_RANGES && ' and more'}
    </p>
  );
}
