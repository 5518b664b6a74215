import type { KeepPolicy, KeepRule } from '@synod/jobs';
import { DELAY_MAX_MS, KEEP_JOBS_MAX } from '@synod/wire';
import { inside, integer, messageReader, span, whenSet } from '../validation/reader.js';

const readKeepRule = messageReader<KeepRule>('KeepRule', {
  forMs: whenSet(span(DELAY_MAX_MS), undefined),
  maxJobs: whenSet(integer({ min: 0, max: KEEP_JOBS_MAX }), undefined),
  maxAgeMs: whenSet(span(DELAY_MAX_MS), undefined),
});

export const readKeepPolicy = messageReader<KeepPolicy>('KeepPolicy', {
  succeeded: inside(readKeepRule),
  failed: inside(readKeepRule),
  cancelled: inside(readKeepRule),
});
