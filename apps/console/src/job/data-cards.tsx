import type { Attempt, Job, JobSpec, ValueRef } from '../api/types.js';
import { Card } from '../components/layout.js';
import { decoded, size } from '../text/format.js';
import { inputOf } from './job-input.js';
import { indented } from './json-text.js';
import { StoredValue } from './stored-value.js';

/** Shows what a job received and what one of its attempts returned, side by side. */
export function DataCards({ job, attempt }: { job: Job; attempt: Attempt | undefined }) {
  const { jobId, spec, signal, awaitedRun } = job;
  const payloadRef = spec?.handler?.payloadRef;
  const waitResult = awaitedRun?.result ?? signal?.data;
  const resultTitle = attempt?.resultMasked ? 'Result, with a secret masked' : 'Result';
  return (
    <div class="cards job-data">
      {spec && <InputCard spec={spec} />}
      {payloadRef && <StoredCard title="Payload" jobId={jobId} value={payloadRef} />}
      {waitResult && <TextCard title="Result" text={waitResult} />}
      {attempt?.result && <BytesCard title={resultTitle} base64={attempt.result} />}
      {attempt?.resultRef && <StoredCard title="Result" jobId={jobId} value={attempt.resultRef} />}
      {attempt?.outputs?.length ? <OutputsCard jobId={jobId} outputs={attempt.outputs} /> : null}
    </div>
  );
}

function StoredCard({ title, jobId, value }: { title: string; jobId: string; value: ValueRef }) {
  return (
    <Card title={title}>
      <p>
        <StoredValue jobId={jobId} value={value} fileName={`${jobId}.${title.toLowerCase()}`} />
      </p>
    </Card>
  );
}

/** A directory is downloaded as the tar archive that is stored. */
function OutputsCard({ jobId, outputs }: { jobId: string; outputs: Attempt['outputs'] }) {
  return (
    <Card title="Output files">
      <ul class="output-files">
        {outputs.map(({ path, value, isDirectory }) => (
          <li key={path}>
            <code>{isDirectory ? `${path}/` : path}</code>
            {value && (
              <StoredValue
                jobId={jobId}
                value={value}
                fileName={`${path.split('/').at(-1)}${isDirectory ? '.tar' : ''}`}
              />
            )}
          </li>
        ))}
      </ul>
    </Card>
  );
}

function InputCard({ spec }: { spec: JobSpec }) {
  const input = inputOf(spec);
  if (!input?.base64) return null;
  if (!input.isSecret) return <BytesCard title={input.label} base64={input.base64} />;
  return (
    <Card title={input.label}>
      <p class="muted">It is marked as secret, so it is not shown.</p>
    </Card>
  );
}

function BytesCard({ title, base64 }: { title: string; base64: string }) {
  const data = decoded(base64);
  if (typeof data === 'string') return <TextCard title={title} text={data} />;
  return (
    <Card title={title}>
      <p>
        {size(data.length)} of binary data.{' '}
        <a download={`${title.toLowerCase()}.bin`} href={`data:application/octet-stream;base64,${base64}`}>
          Download it
        </a>
      </p>
    </Card>
  );
}

function TextCard({ title, text }: { title: string; text: string }) {
  return (
    <Card title={title}>
      <pre class="code" tabIndex={0}>
        {indented(text)}
      </pre>
    </Card>
  );
}
