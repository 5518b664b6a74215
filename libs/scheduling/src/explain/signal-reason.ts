import type { JobRecord, WaitTask } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Explains a `wait` step that is waiting for its signal. */
export function signalReason({ part, waitsUntilMs }: JobRecord, { prompt }: WaitTask): PendingReason {
  return {
    code: 'signal',
    message: `it waits for a signal${prompt === '' ? '' : `: ${JSON.stringify(prompt)}`}`,
    remedy: `synod job signal ${part?.parent}.${part?.step} [--data JSON] [--reject]`,
    untilMs: waitsUntilMs || undefined,
  };
}
