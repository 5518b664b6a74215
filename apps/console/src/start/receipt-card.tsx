import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { JobSpec } from '../api/types.js';
import { Copyable } from '../components/copyable.js';
import { Card, Failure } from '../components/layout.js';
import { LinkTo } from '../components/marks.js';
import { counted } from '../text/format.js';
import { specName } from './spec-name.js';
import type { Receipt } from './submit-file.js';

const MAX_SHOWN_JOBS = 20;

const KINDS = {
  schedules: 'schedule',
  queues: 'queue',
  limits: 'limit',
  notifications: 'notification',
  workdays: 'workdays',
};

/** Lists what submitting a job file has saved and started. */
export function ReceiptCard({ receipt, jobs }: { receipt: Receipt; jobs: readonly JobSpec[] }) {
  const { saved, jobIds, replayed, duplicates, failure } = receipt;
  return (
    <Card title={failure === undefined ? 'Submitted' : 'Submitted in part'}>
      <Failure text={failure} />
      {replayed && (
        <p class="note warn">No job was added: these were submitted earlier with the same idempotencyKey.</p>
      )}
      <ul class="list">
        {saved.map(({ section, name, key }) => (
          <li key={`${section} ${name}`} class="file-item">
            <span class="badge good">saved</span>
            <div>
              {KINDS[section]}{' '}
              {section === 'notifications' || section === 'workdays' ? name : <LinkTo section={section} id={name} />}
              {key && (
                <p>
                  Its webhook key is shown only this once: <Copyable text={key} />
                </p>
              )}
            </div>
          </li>
        ))}
        {jobIds.slice(0, MAX_SHOWN_JOBS).map((jobId, index) => (
          <li key={index} class="file-item">
            <span class="badge busy">job</span>
            <div>
              <a href={withBase(path`/jobs/${jobId}`)}>{specName(jobs[index])}</a>
              {duplicates?.includes(index) && <small>Merged into a pending job with the same unique key.</small>}
            </div>
          </li>
        ))}
      </ul>
      {jobIds.length > MAX_SHOWN_JOBS && (
        <a href={withBase('/jobs')}>And {counted(jobIds.length - MAX_SHOWN_JOBS, 'more job')}</a>
      )}
    </Card>
  );
}
