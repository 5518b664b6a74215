import { assignmentToWire, boundOf, specBytesBound } from '@synod/contracts';
import type { AssignedAttempt } from '@synod/contracts';
import type { ActiveAttempt, AttemptReport, JobSpec, JobsView, PartInput } from '@synod/jobs';
import type { WireSessionResponseInput } from '@synod/wire';

/** The most bytes of assignments in one message: a quarter of the transport's limit. */
const MAX_ASSIGNMENT_BYTES = 2 * 1024 * 1024;
/** The most bytes of attempt reports that go into one log command: half of a log entry's size limit. */
const MAX_REPORT_BYTES = 2 * 1024 * 1024;
/** The estimated size in the log of an attempt report's fixed parts: its field names, ids and numbers. */
const REPORT_FRAME_BYTES = 400;
/** The most bytes that one UTF-16 code unit takes when it is escaped in JSON. */
const ESCAPED_BYTES = 6;

/** Packs assignments into as few messages as the size limit allows, keeping their order. */
export function assignmentMessages(
  attempts: readonly ActiveAttempt[],
  view: Pick<JobsView, 'partInput'>,
): WireSessionResponseInput[] {
  const assigned = attempts.map((active): AssignedAttempt => {
    const { jobId, attempt, fencingToken, spec, part, gpus, prefetched } = active;
    if (part === undefined) return active;
    return { jobId, attempt, fencingToken, spec, gpus, prefetched, input: view.partInput(part) };
  });
  // Estimate the size of each assignment. All tasks of one workflow step have the same input (the results of earlier
  // steps). A message includes that input only once for consecutive tasks, so only the first task's estimate counts it.
  // If the tasks end up in several messages, each message repeats the input. Such a message can exceed its estimate by
  // the size of the input.
  let last: { readonly spec: JobSpec; readonly input: PartInput | undefined; readonly bytes: number } | undefined;
  const bytesOf = ({ spec, input }: AssignedAttempt): number => {
    const isNew = last?.spec !== spec || last.input?.parent !== input?.parent || last.input?.step !== input?.step;
    if (last === undefined || isNew) last = { spec, input, bytes: specBytesBound(spec) };
    const sharedBytes = isNew && input !== undefined ? sharedBytesBound(input) : 0;
    return last.bytes + ESCAPED_BYTES * (input?.item?.length ?? 0) + sharedBytes;
  };
  return inChunks(assigned, MAX_ASSIGNMENT_BYTES, bytesOf).map((chunk) => ({
    assignments: {
      assignments: chunk.map((attempt, at) => assignmentToWire(attempt, at === 0 ? undefined : chunk[at - 1])),
    },
  }));
}

function sharedBytesBound({ results, inputs }: PartInput): number {
  return ESCAPED_BYTES * unitsOf(results) + (inputs === undefined ? 0 : boundOf(inputs));
}

function unitsOf(results: PartInput['results']): number {
  let units = 0;
  for (const name in results) units += name.length + (results[name]?.length ?? 0);
  return units;
}

/** Splits reports into chunks that each fit one command, keeping their order. */
export function reportChunks(reports: readonly AttemptReport[]): (readonly AttemptReport[])[] {
  return inChunks(reports, MAX_REPORT_BYTES, reportBytesBound);
}

function reportBytesBound({ end }: AttemptReport): number {
  if (end === undefined) return REPORT_FRAME_BYTES;
  const base64 = end.result.length + end.stdoutTail.length + end.stderrTail.length;
  return REPORT_FRAME_BYTES + base64 + ESCAPED_BYTES * end.message.length;
}

/** Splits items into chunks of at most `maxBytes`. A larger item gets a chunk of its own. */
function inChunks<T>(items: readonly T[], maxBytes: number, bytesOf: (item: T) => number): (readonly T[])[] {
  const chunks: (readonly T[])[] = [];
  let from = 0;
  let bytes = 0;
  for (const [index, item] of items.entries()) {
    const size = bytesOf(item);
    if (index > from && bytes + size > maxBytes) {
      chunks.push(items.slice(from, index));
      from = index;
      bytes = 0;
    }
    bytes += size;
  }
  if (from < items.length) chunks.push(from === 0 ? items : items.slice(from));
  return chunks;
}
