import { useContext } from 'preact/hooks';
import { path } from '../api/paths.js';
import { isTransient } from '../api/problem.js';
import { change, read } from '../api/requests.js';
import type { Job, Step } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { showRetriedJob } from '../job/retry-job.js';
import { RetryContext } from '../job/use-retry.js';
import { useLive } from '../live/use-live.js';
import { addressOf } from '../text/job-title.js';

const MAX_OFFERED = 5;

/** Offers to go on after each failed step of a finished workflow, for a step that somebody has done by hand. */
export function MarkSucceeded({ job }: { job: Job }) {
  const { run } = useContext(RetryContext);
  const failed = (job.parts?.steps ?? []).filter(({ state }) => state === 'failed');
  // The steps of a nested workflow are marked in a retry of the whole run, where they are named by their paths.
  const [runId = '', ...within] = addressOf(job).split('.');
  const pathOf = ({ name }: Step) => [...within, name].join('.');
  const mayMark = failed.length > 0 && run !== undefined;
  const { data: markable } = useLive(mayMark ? `markable ${job.jobId} ${run.revision}` : undefined, [], {
    idleMs: Infinity,
    load: (stop) => markableSteps(runId, failed.slice(0, MAX_OFFERED).map(pathOf), stop),
  });
  if (run === undefined || markable === undefined || markable.length === 0) return null;
  return (
    <p class="row">
      <span class="muted">Did you do a step by hand?</span>
      {failed
        .filter((step) => markable.includes(pathOf(step)))
        .map((step) => (
          <DialogButton key={step.name} class="small" dialog={<MarkDialog job={job} run={run} name={pathOf(step)} />}>
            Mark {step.name} as succeeded
          </DialogButton>
        ))}
    </p>
  );
}

/** Tries each mark in a dry run, because the cluster refuses to mark a step whose result a later step needs. */
async function markableSteps(jobId: string, names: readonly string[], stop: AbortSignal): Promise<string[]> {
  const markable: string[] = [];
  for (const name of names) {
    try {
      await read(path`/v1/jobs/${jobId}:retry`, stop, { markSucceeded: [name], dryRun: true });
      markable.push(name);
    } catch (error) {
      if (isTransient(error)) throw error;
    }
  }
  return markable;
}

function MarkDialog({ job, run, name }: { job: Job; run: Job; name: string }) {
  const mark = async () => {
    await change('POST', path`/v1/jobs/${run.jobId}:retry`, { ifRevision: run.revision, markSucceeded: [name] });
    showRetriedJob(job);
  };
  return (
    <Dialog title={`Mark ${name} as succeeded`} confirm="Mark it and go on" isDangerous run={mark}>
      <p>
        <code>{name}</code> doesn’t run again, and has no result. The workflow goes on after it, and its other failed
        steps are retried.
      </p>
      <p class="muted">The audit log records who marked it.</p>
    </Dialog>
  );
}
