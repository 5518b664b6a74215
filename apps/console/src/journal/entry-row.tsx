import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JournalEntry } from '../api/types.js';
import { Ago } from '../components/marks.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { spaced } from '../text/format.js';
import { signalOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';
import type { Span } from '../workflow/step-spans.js';
import type { TimeScale } from '../workflow/time-scale.js';
import { Bars, Total } from '../workflow/timeline-row.js';
import { CalledJobs } from './called-jobs.js';
import { entryStateOf, errorText, keptSignalText } from './entries.js';
import { RetryFromEntry } from './retry-buttons.js';
import { Value } from './value.js';

interface Props {
  readonly job: Job;
  readonly entry: JournalEntry;
  readonly span: Span | undefined;
  readonly scale: TimeScale | undefined;
}

/** One entry of a journal: its bar on the timeline, and below it what came of the entry. */
export function EntryRow({ job, entry, span, scale }: Props) {
  const { name, kind = 'unknown', startedAtMs } = entry;
  return (
    <li>
      <div class="gantt-row">
        <div class="gantt-name">
          <OutcomeMark state={entryStateOf(job, entry)} />
          <span class="mono journal-name" title={name}>
            {name}
          </span>
        </div>
        {span && scale && <Bars href={withBase(path`/jobs/${job.jobId}`)} spans={[span]} scale={scale} />}
        {span && <Total verb={span.attempt ? 'ran' : 'waited'} spans={[span]} />}
        <RetryFromEntry job={job} entry={entry} />
      </div>
      <div class="journal-details">
        <small>
          {spaced(kind)} · {timeOf(startedAtMs)}
        </small>
        <Outcome job={job} entry={entry} />
      </div>
    </li>
  );
}

function Outcome({ job, entry }: Pick<Props, 'job' | 'entry'>) {
  const { kind, state, value, error, signal, prompt, untilMs, children } = entry;
  const isOpen = state === 'waiting' && job.finishedAtMs === undefined;
  return (
    <div class="journal-outcome">
      {prompt && <p>{prompt}</p>}
      {isOpen && untilMs && (
        <p>
          It {kind === 'sleep' ? 'ends' : 'times out'} <Ago timeMs={untilMs} />.
        </p>
      )}
      {state === 'waiting' && !isOpen && <p>The job ended before this wait did.</p>}
      {state === 'kept' && <strong>{keptSignalText(job)}</strong>}
      {signal && <p>{signalOf(signal)}</p>}
      {error && !signal && <Value text={errorText(error)} />}
      {error && kind === 'step' && (
        <small>
          {state === 'failed' ? 'The handler caught this error and went on.' : 'The next attempt runs this step again.'}
        </small>
      )}
      {value && <Value text={value} />}
      {children.length > 0 && <CalledJobs jobs={children} />}
    </div>
  );
}
