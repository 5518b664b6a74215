import { assert } from '@synod/base';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';

// Size limits for log contents. Limits for requests are in `libs/wire`.

const KIB = 1024;

/** The maximum size of one job spec in the log. This fits the largest payload (as base64) plus 170 KiB. */
export const SPEC_MAX_BYTES = 512 * KIB;

/** The maximum size of a workflow with all its steps in the log. Values that the steps share are stored once. */
export const WORKFLOW_MAX_BYTES = 3 * 1024 * KIB;

/** The maximum size of the encoded commands in one log entry. A single command must fit. */
export const LOG_ENTRY_MAX_BYTES = 4 * 1024 * KIB;

/** The maximum stored size of the specs in one SubmitJobs command. It leaves room in the log entry for the envelope. */
export const SUBMIT_MAX_BYTES = LOG_ENTRY_MAX_BYTES - 4 * KIB;

assert(PAYLOAD_MAX_BYTES * (4 / 3) < SPEC_MAX_BYTES, 'a payload of the largest size fits a spec as base64');
assert(SPEC_MAX_BYTES < SUBMIT_MAX_BYTES, 'a spec of the largest size fits a submission');
assert(SUBMIT_MAX_BYTES < LOG_ENTRY_MAX_BYTES, 'a submission fits a log entry with its envelope');
