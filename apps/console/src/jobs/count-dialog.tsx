import { useState } from 'preact/hooks';
import { withQuery } from '../api/paths.js';
import type { JobCounts } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Dialog } from '../components/dialog.js';
import { Choice } from '../components/fields.js';
import { Loaded } from '../components/layout.js';
import { NotKeptNote } from '../components/not-kept.js';
import { counted, number } from '../text/format.js';
import type { JobFilter } from './job-filter.js';

const GROUPS = { state: 'By state', queue: 'Queue', schedule: 'Schedule', worker: 'Worker' };

/**
 * Shows job counts for a filter. Counting scans the job history, so the counts are loaded on demand and don't update
 * live.
 */
export function CountDialog({ filter }: { filter: JobFilter }) {
  const [groupBy, setGroupBy] = useState('state');
  const counts = useLive<JobCounts>(withQuery('/v1/jobs:count', { ...filter, groupBy }), [], { idleMs: Infinity });
  return (
    <Dialog title="Jobs that the filter finds">
      <Choice label="Grouping" options={GROUPS} value={groupBy} set={setGroupBy} />
      <Loaded from={counts}>
        {({ total, groups, partial, notKept }) => (
          <>
            <strong role="status">
              {partial && 'At least '}
              {counted(total, 'job')}
            </strong>
            <ul class="list">
              {groups.map(({ key, count }) => (
                <li key={key} class="row spread">
                  <span>{key || 'none'}</span>
                  {number(count)}
                </li>
              ))}
            </ul>
            <NotKeptNote notKept={notKept} />
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
