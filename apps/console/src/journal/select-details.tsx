import { sourcesText, winnerText } from '@synod/wire/display';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job, JournalEntry } from '../api/types.js';
import { HandlerFacts } from '../approvals/handler-facts.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { sentence } from '../text/format.js';
import { SendMessageButton } from './send-message.js';

/** Shows the sources and the winner of a `select` or `cancelCall`. */
export function SelectDetails({ job, entry, isOpen }: { job: Job; entry: JournalEntry; isOpen: boolean }) {
  const winner = winnerText(entry);
  return (
    <>
      <p>
        {isOpen ? 'It waits' : 'It waited'} for {sourcesText(entry)}. {winner && <strong>{sentence(winner)}</strong>}
      </p>
      {isOpen && <SelectButtons job={job} entry={entry} />}
    </>
  );
}

/** The buttons that end an open select: one for each signal, and one for a message. */
export function SelectButtons({ job, entry }: { job: Job; entry: JournalEntry }) {
  const signals = may('signalJob', job.spec?.queue) ? entry.signals : [];
  return (
    <div class="row select-buttons">
      {signals.map((name) => (
        <DialogButton key={name} class="small" dialog={<SignalDialog jobId={job.jobId} name={name} />}>
          Give the signal {name}
        </DialogButton>
      ))}
      <SendMessageButton job={job} entry={entry} />
    </div>
  );
}

function SignalDialog({ jobId, name }: { jobId: string; name: string }) {
  const [{ reason, data }, bind] = useFields({ reason: '', data: '' });
  const run = async () => {
    await change('POST', path`/v1/jobs/${`${jobId}.${name}`}:signal`, { reason, data: data.trim() });
    return `The signal ${name} is given.`;
  };
  return (
    <Dialog title={`Give the signal ${name}`} confirm="Give the signal" run={run}>
      <p>The signal can't be taken back, and the job's later selects get it too.</p>
      <HandlerFacts jobId={jobId} />
      <Field label="Comment" hint="Optional. Kept with the signal and in the audit log." {...bind('reason')} />
      <Field label="Data" type="lines" hint="Optional. JSON, which the select returns." {...bind('data')} />
    </Dialog>
  );
}
