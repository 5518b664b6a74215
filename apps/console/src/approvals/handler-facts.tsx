import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Job } from '../api/types.js';
import { Facts, Failure } from '../components/layout.js';
import { StoredValue } from '../job/stored-value.js';
import { Value } from '../journal/value.js';
import { useLive } from '../live/use-live.js';
import { decoded, size } from '../text/format.js';

/**
 * Shows what tells a waiting job from others of its handler: its id, keys, payload and published value. Lists of jobs
 * leave out those values, so it loads the job itself, and again whenever `revision` changes.
 */
export function HandlerFacts({ jobId, revision = '' }: { jobId: string; revision?: string }) {
  const url = path`/v1/jobs/${jobId}`;
  const { data: job, error } = useLive(`${url} ${revision}`, [], { load: (stop) => read<Job>(url, stop) });
  return (
    <>
      <Facts
        of={{
          Job: (
            <a class="mono" href={withBase(path`/jobs/${jobId}`)}>
              {jobId}
            </a>
          ),
          'Unique key': job?.spec?.uniqueKey,
          'Limit key': job?.spec?.limitKey,
          Payload: job && payloadOf(job),
          Published: job && publishedOf(job),
        }}
      />
      <Failure text={job ? undefined : error} />
    </>
  );
}

function payloadOf({ jobId, spec }: Job) {
  const { payload, payloadRef, secretPayload } = spec?.handler ?? {};
  if (secretPayload) return 'It is secret.';
  if (payloadRef) return <StoredValue jobId={jobId} value={payloadRef} fileName={`${jobId}.payload`} />;
  if (!payload) return undefined;
  const data = decoded(payload);
  return typeof data === 'string' ? <Value text={data} /> : `${size(data.length)} of binary data`;
}

function publishedOf({ journal }: Job) {
  if (journal?.published === undefined) return undefined;
  return journal.hidden ? 'It is secret, like the payload.' : <Value text={journal.published.value} />;
}
