import { useMemo } from 'preact/hooks';
import { path } from '../api/paths.js';
import { randomKey } from '../api/random-key.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job, JournalEntry } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Field, Select, useFields } from '../components/fields.js';
import { isJson } from '../job/json-text.js';
import { jobTitle } from '../text/job-title.js';

/** A button that sends the message that an open `receive` or `select` waits for. Other entries get none. */
export function SendMessageButton({ job, entry: { kind, topics } }: { job: Job; entry: JournalEntry }) {
  const takesMessage = kind === 'receive' || topics.length > 0;
  if (!takesMessage || !may('sendMessage', job.spec?.queue)) return null;
  return (
    <DialogButton class="small" dialog={<MessageDialog job={job} topics={topics} />}>
      Send a message
    </DialogButton>
  );
}

/** A wait without `topics` takes a message with any topic. */
function MessageDialog({ job, topics }: { job: Job; topics: readonly string[] }) {
  const [{ topic, data }, bind] = useFields({ topic: topics[0] ?? '', data: '' });
  // With the key, a second click after a lost answer sends no second message.
  const key = useMemo(randomKey, [topic, data]);
  const run = async () => {
    const body = { topic, data: data.trim() };
    if (topic === '') throw new Error('Give the message a topic.');
    if (body.data !== '' && !isJson(body.data)) throw new Error('The data must be JSON. Put a text in double quotes.');
    await change('POST', path`/v1/jobs/${job.jobId}/messages`, body, { 'idempotency-key': key });
    return `The message ${topic} is sent.`;
  };
  return (
    <Dialog title="Send a message" confirm="Send the message" run={run}>
      <p>
        The message goes to <strong>{jobTitle(job)}</strong> (<code>{job.jobId}</code>), and can’t be taken back.
      </p>
      {topics.length > 0 ? (
        <Select label="Topic" options={Object.fromEntries(topics.map((it) => [it, it]))} {...bind('topic')} />
      ) : (
        <Field label="Topic" hint="The job takes any topic." {...bind('topic')} />
      )}
      <Field label="Data" type="lines" hint="Optional. JSON, which the handler receives." {...bind('data')} />
    </Dialog>
  );
}
