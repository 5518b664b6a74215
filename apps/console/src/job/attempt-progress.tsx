import { isSuspension } from '@synod/wire/display';
import { useRef } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { read } from '../api/requests.js';
import type { Attempt, Job, Lines } from '../api/types.js';
import { toneOf } from '../components/tones.js';
import { useLive } from '../live/use-live.js';
import { lastProgress, progressBefore, type ReportedProgress } from './progress-line.js';

const POLL_MS = 2_000;
/** How many matching lines to fetch. The search also finds lines that only mention a progress line. */
const CANDIDATE_LINES = 10;

interface Props {
  readonly job: Job;
  readonly attempt: Attempt;
}

/** Shows how far an attempt has got, or how far it got before it was stopped. Give each attempt its own `key`. */
export function AttemptProgress({ job, attempt }: Props) {
  const progress = useProgress({ job, attempt }) ?? progressBefore(job, attempt.attempt);
  if (progress === undefined || attempt.state === 'succeeded') return null;
  const { percent, text } = progress;
  return (
    <div class="card attempt-progress">
      <p>
        <strong>
          {attempt.finishedAtMs && !isSuspension(job, attempt) && 'Stopped at '}
          {percent} %
        </strong>{' '}
        <span class="muted">{text}</span>
      </p>
      <div class="track" role="progressbar" aria-label="Progress" aria-valuenow={percent}>
        <i class={toneOf(attempt.state)} style={{ width: `${percent}%` }} />
      </div>
    </div>
  );
}

/** Progress is not replicated and causes no events, so this polls the attempt's output for it. */
function useProgress({ job: { jobId }, attempt: { attempt, state, startedAtMs, finishedAtMs } }: Props) {
  const known = useRef<{ progress?: ReportedProgress | undefined; searchedTo?: string | undefined }>({});
  const load = async (stop: AbortSignal) => {
    const search = (range: object) => {
      const query = { attempt, stream: 'stdout', search: '[progress ', ...range };
      return read<Lines>(withQuery(path`/v1/jobs/${jobId}/lines`, query), stop);
    };
    // Searching only the new output is cheap. Search from the end at first, and whenever there is too much new output.
    const { searchedTo, progress } = known.current;
    const added = searchedTo === undefined ? undefined : await search({ stdoutPosition: searchedTo });
    const { lines, stdout } = added === undefined || added.more ? await search({ tail: CANDIDATE_LINES }) : added;
    known.current = { progress: lastProgress(lines.map(({ text }) => text)) ?? progress, searchedTo: stdout?.to };
  };
  const isWanted = startedAtMs !== undefined && state !== 'succeeded';
  useLive(isWanted ? `progress ${jobId} ${attempt} ${state}` : undefined, [], {
    idleMs: finishedAtMs === undefined ? POLL_MS : Infinity,
    load,
  });
  return known.current.progress;
}
