import {
  awaitedMessageText,
  consequenceText,
  entryPhaseOf,
  errorText,
  isSelect,
  keptSignalText,
  signalText,
} from '@synod/wire/display';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JournalEntry } from '../api/types.js';
import { Ago } from '../components/marks.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { StoredValue } from '../job/stored-value.js';
import { sentence, spaced } from '../text/format.js';
import { timeOf } from '../text/times.js';
import type { Span } from '../workflow/step-spans.js';
import type { TimeScale } from '../workflow/time-scale.js';
import { Bars, Total } from '../workflow/timeline-row.js';
import { CalledJobs } from './called-jobs.js';
import { Messages } from './messages.js';
import { RetryFromEntry } from './retry-buttons.js';
import { SelectDetails } from './select-details.js';
import { SendMessageButton } from './send-message.js';
import { Value } from './value.js';

/** What happens at an open entry's time, where it doesn't time out. */
const UNTIL_TEXTS: Readonly<Record<string, string>> = { sleep: 'It ends', step: 'Its next try is due' };

interface Props {
  readonly job: Job;
  readonly entry: JournalEntry;
  readonly span: Span | undefined;
  readonly scale: TimeScale | undefined;
}

/** One entry of a journal: its bar on the timeline, and below it what came of the entry. */
export function EntryRow({ job, entry, span, scale }: Props) {
  const { name, kind = 'unknown', startedAtMs, tries = 0 } = entry;
  return (
    <li>
      <div class="gantt-row">
        <div class="gantt-name">
          <OutcomeMark state={entryPhaseOf(job, entry)} />
          <span class="mono journal-name" title={name}>
            {name}
          </span>
        </div>
        {span && scale && <Bars href={withBase(path`/jobs/${job.jobId}`)} spans={[span]} scale={scale} />}
        {span && kind !== 'start' && <Total verb={span.attempt ? 'ran' : 'waited'} spans={[span]} />}
        <RetryFromEntry job={job} entry={entry} />
      </div>
      <div class="journal-details">
        <small>
          {spaced(kind)} · {timeOf(startedAtMs)}
          {tries > 1 && ` · ${tries} tries`}
        </small>
        <Outcome job={job} entry={entry} />
      </div>
    </li>
  );
}

function Outcome({ job, entry }: Pick<Props, 'job' | 'entry'>) {
  const { kind = 'unknown', state, value, error, signal, prompt, untilMs, children, messages = [] } = entry;
  const consequence = consequenceText(job, entry);
  const isOpen = state === 'waiting' && job.finishedAtMs === undefined;
  return (
    <div class="journal-outcome">
      {prompt && <p>{prompt}</p>}
      {isSelect(entry) && !entry.cancelled && <SelectDetails job={job} entry={entry} isOpen={isOpen} />}
      {isOpen && kind === 'receive' && (
        <div class="row">
          <p>It waits for {awaitedMessageText(entry)}.</p>
          <SendMessageButton job={job} entry={entry} />
        </div>
      )}
      {isOpen && untilMs && (
        <p>
          {UNTIL_TEXTS[kind] ?? 'It times out'} <Ago timeMs={untilMs} />.
        </p>
      )}
      {state === 'waiting' && kind === 'start' && children[0]?.state && (
        <small>No select has taken this outcome.</small>
      )}
      {state === 'waiting' && kind !== 'start' && !isOpen && <p>The job ended before this wait did.</p>}
      {state === 'kept' && <strong>{sentence(keptSignalText(job, entry.name))}</strong>}
      {signal && <p>{signalText(signal)}</p>}
      {error && !signal && (kind !== 'start' || children.length === 0) && <Value text={errorText(error)} />}
      {consequence && <small>{sentence(consequence)}</small>}
      {value && <Value text={value} />}
      {entry.valueRef && <StoredValue jobId={job.jobId} value={entry.valueRef} fileName={`${entry.name}.json`} />}
      {kind === 'receive' && state === 'succeeded' && messages.length === 0 && <p>No message came in time.</p>}
      {messages.length > 0 && <Messages jobId={job.jobId} messages={messages} />}
      {children.length > 0 && <CalledJobs callerId={job.jobId} jobs={children} />}
    </div>
  );
}
