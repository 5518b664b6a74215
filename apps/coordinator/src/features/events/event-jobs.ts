import { setImmediate as nextTurn } from 'node:timers/promises';
import { jobToWire } from '@synod/contracts';
import type { JobId, JobsView } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { EVENT_JOB_MAX_BYTES, messageBytes } from '@synod/wire';
import type { WireEventInput, WireJobInput, WireWatchEventsResponseInput } from '@synod/wire';
import { maySeeSpec } from '../../api/access/caller.js';
import { showValuesOfJob } from '../../api/shown-values.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

export interface EventJobsModules {
  readonly view: Pick<JobsView, 'values'>;
  readonly findJob: FindJob;
}

/** A response ends once its jobs take this many bytes, so that a slow watcher holds little memory. */
const RESPONSE_JOB_BYTES = 256 * 1024;

/** Attaches the current record of its job to each event, and splits the responses that become too large. */
export async function* withJobs(
  modules: EventJobsModules,
  responses: AsyncIterable<WireWatchEventsResponseInput>,
  call: CallContext,
): AsyncGenerator<WireWatchEventsResponseInput> {
  for await (const response of responses) {
    let events: WireEventInput[] = [];
    let bytes = 0;
    for (const event of response.events ?? []) {
      const job = event.jobId ? await shownJob(modules, event.jobId, call) : undefined;
      const jobBytes = job === undefined ? 0 : messageBytes('Job', job);
      events.push(jobBytes <= EVENT_JOB_MAX_BYTES ? { job, ...event } : event);
      bytes += jobBytes;
      if (bytes < RESPONSE_JOB_BYTES) continue;
      yield { events, cursor: event.cursor };
      events = [];
      bytes = 0;
      // Converting many large jobs in a row would hold up the coordinator.
      await nextTurn();
    }
    yield { events, cursor: response.cursor };
  }
}

async function shownJob(
  { view, findJob }: EventJobsModules,
  jobId: JobId,
  call: CallContext,
): Promise<WireJobInput | undefined> {
  const record = await findJob(jobId);
  if (record === undefined || !maySeeSpec(call, record.spec)) return undefined;
  const job = jobToWire(record);
  showValuesOfJob(view, job, call);
  return job;
}
