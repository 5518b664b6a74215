import { assert } from '@synod/base';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';

// Limits of what lies in the log; those of requests are in `libs/wire`.

const KIB = 1024;

/** One job spec as it lies in the log (payloads as base64), in bytes: a payload of the largest size and 170 KiB besides. */
export const SPEC_MAX_BYTES = 512 * KIB;

/** A workflow with all its steps, likewise; what they have in common lies there once. */
export const WORKFLOW_MAX_BYTES = 3 * 1024 * KIB;

/** One log entry, in bytes of its encoded commands; a command must fit. */
export const LOG_ENTRY_MAX_BYTES = 4 * 1024 * KIB;

/** Specs of one SubmitJobs as they lie in the log, in bytes: what the envelope adds still fits the entry. */
export const SUBMIT_MAX_BYTES = LOG_ENTRY_MAX_BYTES - 4 * KIB;

assert(PAYLOAD_MAX_BYTES * (4 / 3) < SPEC_MAX_BYTES, 'a payload of the largest size fits a spec as base64');
assert(SPEC_MAX_BYTES < SUBMIT_MAX_BYTES, 'a spec of the largest size fits a submission');
assert(SUBMIT_MAX_BYTES < LOG_ENTRY_MAX_BYTES, 'a submission fits a log entry with its envelope');
