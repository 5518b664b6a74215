import type { Backfilled } from '../api/types.js';
import { counted, number } from '../text/format.js';
import { timeOf } from '../text/times.js';

const MAX_LISTED_RUNS = 50;
/** A plan with at most this many runs lists them at once. */
const MAX_UNFOLDED_RUNS = 8;

export function runsIn({ plan }: Backfilled): number {
  return plan.reduce((sum, { count }) => sum + Number(count), 0);
}

/** What a backfill would run, in the order in which its schedules wait for each other. */
export function Plan({ dryRun, downstream }: { dryRun: Backfilled; downstream: boolean }) {
  const { plan, warnings, succeeded, unfinished } = dryRun;
  const total = runsIn(dryRun);
  const parts = plan.filter(({ count }) => Number(count) > 0);
  return (
    <>
      <p>
        <strong>{total === 0 ? 'Nothing would run.' : `${counted(total, 'run')} would start.`}</strong>{' '}
        {/* A repair counts an outdated time as succeeded, and still runs it. */}
        {succeeded !== undefined &&
          !downstream &&
          `Left out: ${number(succeeded)} succeeded, ${number(unfinished ?? 0)} still unfinished.`}
      </p>
      {parts.length > 0 && (
        <ol class="plan" aria-label="Plan">
          {parts.map(({ scheduleId, count, runs }) => (
            <li key={scheduleId}>
              <details open={total <= MAX_UNFOLDED_RUNS}>
                <summary>
                  <strong>{scheduleId}</strong>: {counted(count, 'run')} for {spanOf(runs, Number(count))}
                </summary>
                {runs.slice(0, MAX_LISTED_RUNS).map(({ nominalMs, reason }) => (
                  <p key={nominalMs}>
                    {timeOf(nominalMs)} <span class="muted">{reason}</span>
                  </p>
                ))}
                {Number(count) > MAX_LISTED_RUNS && <p>And {number(Number(count) - MAX_LISTED_RUNS)} more.</p>}
              </details>
            </li>
          ))}
        </ol>
      )}
      {warnings.map((warning) => (
        <p key={warning} class="note warn">
          {warning.replace('add --downstream', 'tick “Downstream”')}
        </p>
      ))}
    </>
  );
}

function spanOf(runs: readonly { date: string }[], count: number): string {
  if (runs.length < count) return `${runs[0]?.date} and later`;
  return [...new Set([runs[0]?.date, runs.at(-1)?.date])].join(' to ');
}
