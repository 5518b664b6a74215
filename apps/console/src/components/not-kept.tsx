import type { NotKept } from '../api/types.js';
import { timeOf } from '../text/times.js';

/** Says that a list or a figure may lack older jobs, and which setting decides that. */
export function NotKeptNote({ notKept, noun = 'Jobs' }: { notKept: NotKept | undefined; noun?: string }) {
  if (!notKept) return null;
  return (
    <p class="muted">
      {noun} that finished before {timeOf(notKept.beforeMs)} may be missing: some are no longer kept, because{' '}
      {notKept.reason}.
    </p>
  );
}

/** Stands in for the attempts and the output of a child job whose own record is gone. */
export function AttemptsNotKept() {
  return (
    <p class="note idle">
      Its attempts and output are no longer kept. The cluster’s page says how far back the history reaches.
    </p>
  );
}
