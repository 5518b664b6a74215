import { useState } from 'preact/hooks';
import type { Job, MailboxMessage } from '../api/types.js';
import { Card } from '../components/layout.js';
import { StoredValue } from '../job/stored-value.js';
import { counted, number } from '../text/format.js';
import { hasEnded } from '../text/jobs.js';
import { timeOf } from '../text/times.js';
import { Value } from './value.js';

const SHOWN_AT_FIRST = 5;
const SHOWN_PER_CLICK = 100;

/** Shows the messages that a job's handler has not received. */
export function Mailbox({ job }: { job: Job }) {
  const { unreadMessages = [], hidden } = job.journal ?? {};
  if (unreadMessages.length === 0) return null;
  const fate = job.state === 'succeeded' ? ', left when the handler returned' : ', kept for a retry';
  return (
    <Card title="Mailbox">
      <p class="muted">
        {counted(unreadMessages.length, 'unread message')}
        {hasEnded(job) && fate}.{hidden && ' The payload is secret, so no data is shown.'}
      </p>
      <div class="journal-outcome">
        <Messages jobId={job.jobId} messages={unreadMessages} />
      </div>
    </Card>
  );
}

/** Lists messages, oldest first. */
export function Messages({ jobId, messages }: { jobId: string; messages: readonly MailboxMessage[] }) {
  const [shown, setShown] = useState(SHOWN_AT_FIRST);
  return (
    <>
      <ol>
        {messages.slice(0, shown).map(({ topic, data, dataRef, sentAtMs }, index) => (
          <li key={index} class="mailbox-message">
            <strong>{topic}</strong>
            {dataRef ? (
              <StoredValue jobId={jobId} value={dataRef} fileName={`${topic}.json`} />
            ) : (
              data && <Value text={data} />
            )}
            <small>sent {timeOf(sentAtMs)}</small>
          </li>
        ))}
      </ol>
      {messages.length > shown && (
        <button type="button" class="small" onClick={() => setShown(shown + SHOWN_PER_CLICK)}>
          Show more ({number(messages.length - shown)} left)
        </button>
      )}
    </>
  );
}
