import { assert } from '@synod/base';
import { MAX_EARLIER_RESULT_BYTES, MAX_INLINE_RESULT_BYTES } from '@synod/jobs';
import { EARLIER_RESULTS_MAX_BYTES, PAYLOAD_MAX_BYTES, RESULT_MAX_BYTES } from '@synod/wire';

// Size limits for log contents. Limits for requests are in `libs/wire`.

const KIB = 1024;

/** The maximum encoded size of one job spec. It leaves 170 KiB for other fields beside the largest allowed payload. */
export const SPEC_MAX_BYTES = 512 * KIB;

/** The maximum size of a workflow with all its steps in the log. Values that the steps share are stored once. */
export const WORKFLOW_MAX_BYTES = 3 * 1024 * KIB;

/** The maximum size of the list in a workflow's `files`, times the number of steps that each get a copy of it. */
export const INHERITED_FILES_MAX_BYTES = 32 * 1024 * KIB;

/** The maximum size of the encoded commands in one log entry. A single command must fit. */
export const LOG_ENTRY_MAX_BYTES = 4 * 1024 * KIB;

/**
 * The maximum total size of the job specs in one SubmitJobs command. The other 4 KiB are for the command's metadata.
 */
export const SUBMIT_MAX_BYTES = LOG_ENTRY_MAX_BYTES - 4 * KIB;

assert(PAYLOAD_MAX_BYTES * (4 / 3) < SPEC_MAX_BYTES, 'a payload of the largest size fits a spec as base64');
assert(MAX_INLINE_RESULT_BYTES === RESULT_MAX_BYTES, 'a workflow reserves enough for a result that stays inline');
assert(MAX_EARLIER_RESULT_BYTES === EARLIER_RESULTS_MAX_BYTES, 'workers accept the results that a step may get');
assert(SPEC_MAX_BYTES < SUBMIT_MAX_BYTES, 'a spec of the largest size fits a submission');
assert(SUBMIT_MAX_BYTES < LOG_ENTRY_MAX_BYTES, 'a submission fits a log entry with its envelope');
