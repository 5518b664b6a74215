import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { UncountedRun } from '../api/types.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { shortClockOf, timeOf } from '../text/times.js';
import { timeStateOf } from './day-states.js';

/** Lists the runs of a day that don't count for it. */
export function UncountedRuns({ runs }: { runs: readonly UncountedRun[] }) {
  if (runs.length === 0) return null;
  return (
    <>
      <p class="muted">These runs don’t count for the day:</p>
      <ul class="uncounted-runs" aria-label="Runs that don’t count">
        {runs.map(({ jobId, nominalMs, state, reason }) => (
          <li key={jobId}>
            <OutcomeMark state={timeStateOf(state)} />
            <a href={withBase(path`/jobs/${jobId}`)} title={timeOf(nominalMs)}>
              {shortClockOf(nominalMs)} · {reason}
            </a>
          </li>
        ))}
      </ul>
    </>
  );
}
