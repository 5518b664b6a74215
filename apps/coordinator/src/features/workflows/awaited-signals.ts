import { awaitedEntry } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { WireJobInput } from '@synod/wire';

/** The most steps of one workflow that are marked. The limit keeps their prompts from filling a reply. */
const MAX_MARKED_STEPS = 100;

/** Marks the steps of a workflow whose handlers wait for a signal. Only a step's own job knows of such a wait. */
export function withAwaitedSignals(view: Pick<JobsView, 'liveChild'>, job: WireJobInput): WireJobInput {
  const { jobId = '', parts } = job;
  if (!parts?.steps?.length || !parts.ready) return job;
  let marked = 0;
  const steps = parts.steps.map((step, index) => {
    if (step.state !== 'PART_STATE_READY' || marked === MAX_MARKED_STEPS) return step;
    const wait = awaitedEntry(view.liveChild(jobId, index)?.journal);
    if (wait?.kind !== 'signal') return step;
    marked += 1;
    const { name, prompt, startedAtMs, untilMs = startedAtMs } = wait;
    return { ...step, awaitedSignal: { prompt, timeoutMs: untilMs - startedAtMs }, awaitedSignalName: name };
  });
  return { ...job, parts: { ...parts, steps } };
}
