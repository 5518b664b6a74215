import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job } from '../api/types.js';
import { nowMs } from '../live/changes.js';
import { Card } from '../components/layout.js';
import { Badge, Took } from '../components/marks.js';
import { toneOf } from '../components/tones.js';
import { here } from '../shell/router.js';
import { endOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';

/** Enough for `sha256:` and twelve digits. */
const SHOWN_DIGEST_CHARACTERS = 19;

/**
 * Draws each attempt as a bar on a timeline from the job's submission to its end. The gaps show when the job was
 * waiting.
 */
export function Attempts({ job, shown }: { job: Job; shown: number }) {
  const startMs = Number(job.submittedAtMs);
  const endMs = Number(job.finishedAtMs ?? nowMs.value);
  const at = (timeMs: string | undefined) =>
    Math.min(100, (100 * (Number(timeMs ?? endMs) - startMs)) / Math.max(1, endMs - startMs));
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
              <Badge word={it.state} />
            </div>
            <div class="track">
              <i
                class={toneOf(it.state)}
                style={{
                  marginLeft: `${Math.min(98, at(it.assignedAtMs))}%`,
                  width: `${Math.max(2, at(it.finishedAtMs) - at(it.assignedAtMs))}%`,
                }}
              />
            </div>
            <p class="muted">
              {timeOf(it.assignedAtMs)} on{' '}
              <a href={withBase(withQuery('/workers', { find: it.workerId }))}>{it.workerId}</a>,{' '}
              <Took fromMs={it.startedAtMs ?? it.assignedAtMs} toMs={it.finishedAtMs} />
            </p>
            {it.imageDigest && (
              <p class="muted" title={it.imageDigest}>
                Image <code>{it.imageDigest.slice(0, SHOWN_DIGEST_CHARACTERS)}</code>
              </p>
            )}
            {it.state !== 'succeeded' && <p>{endOf(it)}</p>}
          </li>
        ))}
      </ol>
    </Card>
  );
}
