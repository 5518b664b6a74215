import { useMemo } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { Job, StepTimes, TimelinePage } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';

export type TimesByStep = ReadonlyMap<string, StepTimes>;

/** Keeps the times of a workflow's steps up to date. A page of finished steps is read again only after a retry. */
export function useStepTimes({ jobId, retriedAtMs }: Job): Live<TimesByStep> {
  const key = `timeline ${jobId} ${retriedAtMs}`;
  const finishedPages = useMemo(() => new Map<number, TimelinePage>(), [key]);
  const load = async (stop: AbortSignal) => {
    const times = new Map<string, StepTimes>();
    let firstIndex: number | undefined = 0;
    while (firstIndex !== undefined) {
      const url = withQuery(path`/v1/jobs/${jobId}/timeline`, { firstIndex });
      const page: TimelinePage = finishedPages.get(firstIndex) ?? (await read<TimelinePage>(url, stop));
      if (page.steps.every(isFinished)) finishedPages.set(firstIndex, page);
      for (const step of page.steps) times.set(step.name, step);
      firstIndex = page.nextIndex;
    }
    return times;
  };
  return useLive(key, ['jobs'], { busyMs: 2_000, load });
}

function isFinished({ state, finishedAtMs }: StepTimes): boolean {
  // The coordinator may still be fetching the step's record from another member.
  if (state === 'succeeded') return finishedAtMs !== undefined;
  return state !== 'waiting' && state !== 'ready' && state !== 'running';
}
