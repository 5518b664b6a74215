import { taskName } from '@synod/wire/browser';
import type { JobSpec } from '../api/types.js';
import { taskOf } from '../text/jobs.js';

/** Shows what a job runs, labelled with the kind of task. */
export function TaskLine({ spec }: { spec: JobSpec | undefined }) {
  return (
    <div class="task-line">
      <span class="muted whole">{kindOf(spec)}</span>
      <pre tabIndex={0}>{spec?.handler ? taskName(spec.handler.handler, spec.labels['name']) : taskOf(spec)}</pre>
    </div>
  );
}

function kindOf(spec: JobSpec | undefined): string {
  if (spec?.handler) return 'Handler';
  if (spec?.http) return 'Request';
  return spec?.exec ? 'Command' : 'Step';
}
