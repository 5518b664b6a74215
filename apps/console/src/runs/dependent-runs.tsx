import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Dependents, Job } from '../api/types.js';
import { Card } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { useLive } from '../live/use-live.js';
import { counted } from '../text/format.js';

const MAX_SHOWN_RUNS = 20;

/** Lists the runs of any schedule that have waited for the day of a run. It is absent if there are none. */
export function DependentRuns({ run: { scheduleId, date } }: { run: Job }) {
  const at = withQuery(path`/v1/schedules/${scheduleId}/dependents`, { from: date });
  const runs = useLive<Dependents>(at, ['jobs'], { busyMs: 30_000 }).data?.runs ?? [];
  if (runs.length === 0) return null;
  return (
    <Card title="Runs that used this day">
      <p class="muted">They don’t run again when this day does.</p>
      {runs.slice(0, MAX_SHOWN_RUNS).map((run) => (
        <p key={`${run.jobId} ${run.step}`} class="row">
          <a href={withBase(path`/jobs/${run.jobId}`)}>
            {run.scheduleId} for {run.date}
          </a>
          <Badge word={run.state} />
        </p>
      ))}
      {runs.length > MAX_SHOWN_RUNS && <p>And {counted(runs.length - MAX_SHOWN_RUNS, 'more run')}.</p>}
    </Card>
  );
}
