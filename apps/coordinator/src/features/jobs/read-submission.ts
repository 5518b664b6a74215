import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { SubmissionReader } from '@synod/contracts';
import type { SpecDefaults, WireSubmissionChunk } from '@synod/contracts';
import type { SubmitJobs } from '@synod/jobs';
import { messageFields } from '@synod/wire';
import { decodeMessage } from '../../api/large-messages/decode-message.js';
import type { Pacer } from '../../kernel/pacing.js';
import { Slicer } from '../../kernel/slices.js';
import { checkStepsInSlices } from '../workflows/index.js';
import { MAX_UNSTAGED_JOBS } from './submissions.js';

/** How many jobs are read before yielding to the event loop. Each takes about 10 µs. */
const SLICE_JOBS = 50;
/** How many jobs to read before yielding to the event loop, when each job is identical to the one before it. */
const SLICE_IDENTICAL_JOBS = 2_000;

/**
 * Decodes and validates a SubmitJobs request in batches, yielding to the event loop between them. Job files often
 * contain thousands of identical jobs in a row, and these are decoded only once. Rejects with `invalidRequest`.
 */
export async function readEncodedSubmission(
  request: Uint8Array,
  defaults: SpecDefaults,
  pacer: Pacer,
): Promise<SubmitJobs> {
  const reader = new SubmissionReader(defaults);
  const slicer = new Slicer();
  let last: Buffer | undefined;
  let read = 0;
  let identical = 0;
  for (const field of messageFields(request)) {
    const bytes = Buffer.from(field.buffer, field.byteOffset, field.length);
    if (last?.equals(bytes)) {
      reader.addSame();
      identical += 1;
      if (identical % SLICE_IDENTICAL_JOBS === 0) await pacer.rest();
      continue;
    }
    read += 1;
    if (read % SLICE_JOBS === 0) await pauseAfter(read, pacer);
    const chunk = (await slicer.run(decodeMessage('SubmitJobsRequest', bytes))) as unknown as WireSubmissionChunk;
    if (chunk.specs[0]?.workflow && !reader.isFull) await checkStepsInSlices(chunk.specs[0], defaults, slicer);
    last = chunk.specs.length === 1 ? bytes : undefined;
    reader.add(chunk);
  }
  return reader.finish();
}

/**
 * Validates an already decoded submission in batches, yielding to the event loop between them. Rejects with
 * `invalidRequest`.
 */
export async function readSubmission(
  submission: WireSubmissionChunk,
  defaults: SpecDefaults,
  pacer: Pacer,
): Promise<SubmitJobs> {
  const slicer = new Slicer();
  const reader = new SubmissionReader(defaults);
  reader.add({ ...submission, specs: [] });
  for (const [index, spec] of submission.specs.entries()) {
    if (index > 0 && index % SLICE_JOBS === 0) await pauseAfter(index, pacer);
    if (spec.workflow && !reader.isFull) await checkStepsInSlices(spec, defaults, slicer);
    reader.add({ specs: [spec], idempotencyKey: '' });
  }
  return reader.finish();
}

/**
 * Pauses between two batches of a submission's jobs, so that other requests can run. For the first `MAX_UNSTAGED_JOBS`
 * jobs, the pause is just a yield to the event loop. After that, `pacer` may impose a longer wait.
 */
function pauseAfter(jobsRead: number, pacer: Pacer): Promise<void> {
  return jobsRead > MAX_UNSTAGED_JOBS ? pacer.rest() : yieldToEventLoop();
}
