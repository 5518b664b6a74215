import { phaseOf, phaseText } from '@synod/wire/display';
import { Fragment, type ComponentChildren as Children } from 'preact';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job } from '../api/types.js';
import { nowMs } from '../live/changes.js';
import { roughly } from '../text/durations.js';
import { outdatedOf } from '../text/jobs.js';
import { relative, timeOf, type TimeMs } from '../text/times.js';
import { number } from '../text/format.js';
import { toneOf } from './tones.js';

export function Badge({ word = 'unknown' }: { word: string | undefined }) {
  return <span class={`badge ${toneOf(word)}`}>{phaseText(word)}</span>;
}

/** The state of a job, and a second badge if it is an outdated run. */
export function JobBadges({ job }: { job: Job }) {
  return (
    <>
      <Badge word={phaseOf(job)} />
      {job.outdated && (
        <>
          {' '}
          <span class={`badge ${job.outdated.replaced ? 'idle' : 'stale'}`} title={outdatedOf(job)}>
            {job.outdated.replaced ? 'replaced' : 'outdated'}
          </span>
        </>
      )}
    </>
  );
}

/** Shows a time relative to now, such as "5 s ago", and keeps it up to date. */
export function Ago({ timeMs }: { timeMs: TimeMs }) {
  return (
    <span class="whole" title={timeOf(timeMs)}>
      {relative(timeMs, Math.max(nowMs.value, Date.now()))}
    </span>
  );
}

/** Shows a duration. Without `toMs` it counts up to the current time. */
export function Took({ fromMs, toMs }: { fromMs: TimeMs; toMs: TimeMs | undefined }) {
  return <span class="whole">{roughly(Number(toMs ?? nowMs.value) - Number(fromMs))}</span>;
}

export function Meter({ used, of }: { used: number; of: number }) {
  return (
    <span class="whole">
      <span class="meter">
        <i class={used >= of ? 'warn' : 'busy'} style={{ width: `${Math.min(100, (100 * used) / of)}%` }} />
      </span>
      {number(used)} of {number(of)}
    </span>
  );
}

/** Shows a count, as a meter if it has a limit other than 0. */
export function Usage({ used, limit }: { used: number; limit: number | undefined }) {
  return limit ? <Meter used={used} of={limit} /> : <>{number(used)}</>;
}

/** Renders each item, with commas between them. */
export function Separated({ items, children }: { items: readonly string[]; children: (item: string) => Children }) {
  return (
    <>
      {items.map((item, index) => (
        <Fragment key={item}>
          {index > 0 && ', '}
          {children(item)}
        </Fragment>
      ))}
    </>
  );
}

export function LinkTo({ section, id }: { section: 'jobs' | 'schedules' | 'queues' | 'limits'; id: string }) {
  return (
    <a class={section === 'jobs' ? 'mono' : undefined} href={withBase(path`/${section}/${id}`)}>
      {id}
    </a>
  );
}

/** A chart legend. `of` maps each colour's CSS class to its label. */
export function Legend({ of }: { of: Readonly<Record<string, string>> }) {
  return (
    <p class="row legend">
      {Object.entries(of).map(([tone, text]) => (
        <span key={tone}>
          <i class={`dot ${tone}`} /> {text}
        </span>
      ))}
    </p>
  );
}
