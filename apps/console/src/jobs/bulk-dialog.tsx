import { change } from '../api/requests.js';
import type { BulkResult } from '../api/types.js';
import { useDryRun } from '../live/use-dry-run.js';
import { Dialog } from '../components/dialog.js';
import { Field, useFields, useDebounced } from '../components/fields.js';
import { Loaded } from '../components/layout.js';
import { counted, number } from '../text/format.js';
import { filterBody, type JobFilter } from './job-filter.js';

export const VERBS = ['Retry', 'Change', 'Cancel', 'Delete'] as const;
const DONE = { Retry: 'run again', Change: 'changed', Cancel: 'cancelled', Delete: 'deleted' };
const MOST_NAMED = 6;

interface Props {
  readonly verb: (typeof VERBS)[number];
  readonly filter: JobFilter;
  /** The ids of the selected jobs. If empty, the action applies to all jobs that match the filter. */
  readonly ids: readonly string[];
  readonly onDone?: () => void;
}

/** Previews which jobs a bulk action would affect, and on confirmation applies it to only those jobs. */
export function BulkDialog({ verb, filter, ids, onDone }: Props) {
  const at = `/v1/jobs:${verb.toLowerCase()}`;
  const [{ reason, priority, queue }, bind] = useFields({ reason: '', priority: '', queue: '' });
  const changes = { ...(priority !== '' && { priority: Number(priority) }), ...(queue !== '' && { queue }) };
  const settled = useDebounced(changes);
  const isComplete = verb !== 'Change' || Object.keys(settled).length > 0;
  // By default, a bulk retry affects only failed jobs. But jobs that the user selected by hand may also be cancelled or
  // waiting. To retry those too, the request must list these states.
  const isWidened = verb === 'Retry' && ids.length > 0 && filter.states.length === 0;
  const request = {
    filter: filterBody(isWidened ? { ...filter, states: ['failed', 'expired', 'cancelled', 'waiting'] } : filter),
  };
  const preview = useDryRun<BulkResult>(
    at,
    isComplete ? { ...request, ...settled, ...(ids.length > 0 && { jobIds: ids }) } : undefined,
  );
  const jobIds = preview.data?.jobIds ?? [];
  const run = async () => {
    const result = await change<BulkResult>('POST', at, {
      ...request,
      ...changes,
      ...(reason !== '' && { reason }),
      jobIds,
    });
    onDone?.();
    const left = jobIds.length - result.jobIds.length;
    const why = result.skipped[0]?.reason ?? 'changed since the preview';
    return `${counted(result.jobIds.length, 'job')} ${DONE[verb]}.${left > 0 ? ` ${number(left)} left alone: ${why}` : ''}`;
  };
  const confirm = jobIds.length > 0 ? `${verb} ${counted(jobIds.length, 'job')}` : undefined;
  return (
    <Dialog
      title={`${verb} ${ids.length > 0 ? 'the selected jobs' : 'all jobs that match'}`}
      confirm={confirm}
      run={run}
      isDangerous={verb === 'Cancel' || verb === 'Delete'}
    >
      {verb === 'Cancel' && <Field label="Reason" {...bind('reason')} />}
      {verb === 'Delete' && <p>Finished jobs are removed with their payloads and output. This can't be undone.</p>}
      {verb === 'Change' && (
        <div class="fields">
          <Field
            label="New priority"
            type="number"
            hint="-2,097,152 to 2,097,152; higher goes first."
            {...bind('priority')}
          />
          <Field label="New queue" {...bind('queue')} />
        </div>
      )}
      <div class="stack" role="status">
        {isComplete && <Loaded from={preview}>{(result) => <Preview {...result} done={DONE[verb]} />}</Loaded>}
      </div>
    </Dialog>
  );
}

function Preview({ jobIds, skipped, more, done }: BulkResult & { done: string }) {
  return (
    <>
      <p>
        <strong>
          {counted(jobIds.length, 'job')} would be {done}.
        </strong>{' '}
        Jobs that come from now on are not touched.
      </p>
      {jobIds.length > 0 && (
        <p class="code">
          {jobIds.slice(0, MOST_NAMED).join(', ')}
          {jobIds.length > MOST_NAMED && ` and ${number(jobIds.length - MOST_NAMED)} more`}
        </p>
      )}
      {more && <p class="note warn">These are the newest. Do it again for the others.</p>}
      {skipped.length > 0 && (
        <p class="note idle">
          {number(skipped.length)} left alone:{' '}
          {[...new Set(skipped.map(({ reason }) => reason))].slice(0, MOST_NAMED).join('; ')}
        </p>
      )}
    </>
  );
}
