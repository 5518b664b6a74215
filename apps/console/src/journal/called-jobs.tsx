import { byUrgency, errorText } from '@synod/wire/display';
import { useState } from 'preact/hooks';
import type { CalledJob } from '../api/types.js';
import { LinkTo } from '../components/marks.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { StoredValue } from '../job/stored-value.js';
import { counted, decoded, number, size } from '../text/format.js';
import { Value } from './value.js';

const SHOWN_AT_FIRST = 5;
const SHOWN_PER_CLICK = 100;

/** Links to the jobs of a call, with the outcome of each. In a long list, those that need attention come first. */
export function CalledJobs({ callerId, jobs }: { callerId: string; jobs: readonly CalledJob[] }) {
  const [shown, setShown] = useState(SHOWN_AT_FIRST);
  const ordered = jobs.length > SHOWN_AT_FIRST ? byUrgency(jobs) : jobs;
  const succeeded = jobs.filter(({ state }) => state === 'succeeded').length;
  return (
    <>
      {jobs.length > 1 && (
        <p>
          {number(succeeded)} of {counted(jobs.length, 'job')} succeeded
        </p>
      )}
      <ul>
        {ordered.slice(0, shown).map((job, index) => (
          <li key={job.jobId || index} class="called-job">
            {job.state ? <OutcomeMark state={job.state} /> : <OutcomeMark state="waiting" label="unfinished" />}
            {job.jobId ? <LinkTo section="jobs" id={job.jobId} /> : 'The next attempt creates this job again.'}
            <Result callerId={callerId} job={job} />
          </li>
        ))}
      </ul>
      {jobs.length > shown && (
        <button type="button" class="small" onClick={() => setShown(shown + SHOWN_PER_CLICK)}>
          Show more ({number(jobs.length - shown)} left)
        </button>
      )}
    </>
  );
}

function Result({ callerId, job: { jobId, error, result, resultRef } }: { callerId: string; job: CalledJob }) {
  if (error) return <Value text={errorText(error)} />;
  if (resultRef) return <StoredValue jobId={callerId} value={resultRef} fileName={`${jobId}.result`} />;
  if (!result) return null;
  const data = decoded(result);
  return typeof data === 'string' ? <Value text={data} /> : <span>{size(data.length)} of binary data</span>;
}
