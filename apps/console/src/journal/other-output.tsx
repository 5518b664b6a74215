import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job } from '../api/types.js';

/** Links to the other attempts that wrote output. A durable handler continues in a new attempt after each wait. */
export function OtherOutput({ job: { jobId, journal, attempts }, shown }: { job: Job; shown: number }) {
  const others = attempts.filter((it) => it.attempt !== shown && (it.stdoutTail || it.stderrTail));
  if (journal === undefined || others.length === 0) return null;
  return (
    <p class="row note idle">
      This job has more output in:
      {others.map(({ attempt }) => (
        <a key={attempt} href={withBase(withQuery(path`/jobs/${jobId}`, { attempt }))}>
          attempt {attempt}
        </a>
      ))}
    </p>
  );
}
