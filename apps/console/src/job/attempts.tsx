import { isSuspension } from '@synod/wire/display';
import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Attempt, Job } from '../api/types.js';
import { Card } from '../components/layout.js';
import { Badge, Took } from '../components/marks.js';
import { here } from '../shell/router.js';
import { roughly } from '../text/durations.js';
import { endOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';

/** Enough for `sha256:` and twelve digits. */
const SHOWN_DIGEST_CHARACTERS = 19;

/** Lists a job's attempts, with where each ran and how it ended. */
export function Attempts({ job, shown }: { job: Job; shown: number }) {
  return (
    <Card title="Attempts">
      <ol class="list">
        {job.attempts.map((it) => (
          <li key={it.attempt} class="attempt">
            <div class="row spread">
              {it.attempt === shown ? (
                <strong>Attempt {it.attempt}</strong>
              ) : (
                <a href={withBase(here({ attempt: it === job.attempts.at(-1) ? undefined : it.attempt }))}>
                  Attempt {it.attempt}
                </a>
              )}
              <Badge word={attemptStateOf(job, it)} />
            </div>
            <p class="muted">
              {timeOf(it.assignedAtMs)} on{' '}
              {it.pod?.name ? (
                <>
                  pod <code>{it.pod.name}</code>
                </>
              ) : (
                <a href={withBase(withQuery('/workers', { find: it.workerId }))}>{it.workerId}</a>
              )}
              , <Took fromMs={it.startedAtMs ?? it.assignedAtMs} toMs={it.finishedAtMs} />
            </p>
            {it.pod?.status && <p>Kubernetes: {it.pod.status}</p>}
            {it.imageDigest && (
              <p class="muted" title={it.imageDigest}>
                Image <code>{it.imageDigest.slice(0, SHOWN_DIGEST_CHARACTERS)}</code>
              </p>
            )}
            <Ending job={job} attempt={it} />
          </li>
        ))}
      </ol>
    </Card>
  );
}

function attemptStateOf(job: Job, attempt: Attempt): string | undefined {
  if (isSuspension(job, attempt)) return 'suspended';
  return job.spec?.poll && attempt.state === 'snoozed' ? 'notYet' : attempt.state;
}

function Ending({ job, attempt }: { job: Job; attempt: Attempt }) {
  const { state, snoozeMs, finishedAtMs } = attempt;
  if (isSuspension(job, attempt) || (state === 'succeeded' && attempt.message)) return <p>{attempt.message}</p>;
  if (state === 'snoozed' && !job.spec?.poll)
    return <p>It asked to run again after {roughly(Number(snoozeMs ?? 0))}, which uses up no retry.</p>;
  return state === 'succeeded' || finishedAtMs === undefined ? null : <p>{endOf(attempt)}</p>;
}
