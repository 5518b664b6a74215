import { path } from '../api/paths.js';
import { isTransient } from '../api/problem.js';
import { change, read } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job, Step } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { useLive } from '../live/use-live.js';
import { hasEnded } from '../text/jobs.js';

const MAX_OFFERED = 5;

/** Offers to go on after each failed step of a finished workflow, for a step that somebody has done by hand. */
export function MarkSucceeded({ job }: { job: Job }) {
  const failed = job.parts?.steps.filter(({ state }) => state === 'failed') ?? [];
  const mayMark = failed.length > 0 && hasEnded(job) && may('retryJob', job.spec?.queue);
  const { data: markable } = useLive(mayMark ? `markable ${job.jobId} ${job.revision}` : undefined, [], {
    idleMs: Infinity,
    load: (stop) => markableSteps(job, failed.slice(0, MAX_OFFERED), stop),
  });
  if (markable === undefined || markable.length === 0) return null;
  return (
    <p class="row">
      <span class="muted">Did you do a step by hand?</span>
      {markable.map((step) => (
        <DialogButton key={step.name} class="small" dialog={<MarkDialog job={job} step={step} />}>
          Mark {step.name} as succeeded
        </DialogButton>
      ))}
    </p>
  );
}

/** Tries each mark in a dry run, because the cluster refuses to mark a step whose result a later step needs. */
async function markableSteps({ jobId }: Job, steps: readonly Step[], stop: AbortSignal): Promise<Step[]> {
  const markable: Step[] = [];
  for (const step of steps) {
    try {
      await read(path`/v1/jobs/${jobId}:retry`, stop, { markSucceeded: [step.name], dryRun: true });
      markable.push(step);
    } catch (error) {
      if (isTransient(error)) throw error;
    }
  }
  return markable;
}

function MarkDialog({ job: { jobId, revision }, step: { name } }: { job: Job; step: Step }) {
  const run = () => change('POST', path`/v1/jobs/${jobId}:retry`, { ifRevision: revision, markSucceeded: [name] });
  return (
    <Dialog title={`Mark ${name} as succeeded`} confirm="Mark it and go on" isDangerous run={run}>
      <p>
        <code>{name}</code> doesn’t run again, and has no result. The workflow goes on after it, and its other failed
        steps are retried.
      </p>
      <p class="muted">The audit log records who marked it.</p>
    </Dialog>
  );
}
