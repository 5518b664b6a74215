import { assert } from '@synod/base';
import type { JobId } from './job.js';

/** Crockford's base32 in lower case. The digits are in ASCII order, so ids sort as text in their numeric order. */
const ALPHABET = '0123456789abcdefghjkmnpqrstvwxyz';
const CODES = Uint8Array.from(ALPHABET, (digit) => digit.charCodeAt(0));
const NO_DIGIT = 255;
const DIGITS = new Uint8Array(128).fill(NO_DIGIT);
CODES.forEach((code, digit) => (DIGITS[code] = digit));

const PREFIX_CODE = 'j'.charCodeAt(0);
const HALF_SLOT = 2 ** 25;

export const JOB_ID_LENGTH = 17;
/** The largest consensus group id that fits in a job id, which has two base-32 digits (10 bits) for it. */
export const MAX_GROUP_ID = 2 ** 10 - 1;
/**
 * The largest log slot number that fits in a job id, which stores it in ten base-32 digits (50 bits). At 10,000 log
 * entries per second, the numbers last for three thousand years.
 */
export const MAX_JOB_SLOT = 2 ** 50 - 1;
/**
 * The largest index that a job can have among the jobs created by one log entry. A job id stores this index in four
 * base-32 digits (20 bits). Submitted jobs use at most half of the indexes (`maxJobsPerEntry`), which leaves the rest
 * for jobs that schedules create.
 */
export const MAX_JOB_INDEX = 2 ** 20 - 1;

export interface JobIdComponents {
  readonly groupId: number;
  /** Slot of the log entry that submitted the job. */
  readonly slot: number;
  /** The job's index among the jobs that the same log entry created, counted from 0. */
  readonly index: number;
}

/**
 * Builds a job id: the letter `j`, then in base 32 the consensus group (2 digits), the log slot (10 digits) and the
 * job's index within that log entry (4 digits). The ids of one group sort in order of creation.
 */
export function mintJobId(groupId: number, slot: number, index: number): JobId {
  assert(Number.isInteger(groupId) && groupId >= 0 && groupId <= MAX_GROUP_ID, 'job id: group in range');
  assert(Number.isInteger(slot) && slot >= 0 && slot <= MAX_JOB_SLOT, 'job id: slot in range');
  assert(Number.isInteger(index) && index >= 0 && index <= MAX_JOB_INDEX, 'job id: index in range');
  const high = Math.floor(slot / HALF_SLOT);
  const low = slot % HALF_SLOT;
  // Build the id in one call. With concatenation, V8 would store each id as a tree of fragments, which takes more
  // memory.
  return String.fromCharCode(
    PREFIX_CODE,
    code(groupId >> 5),
    code(groupId),
    code(high >> 20),
    code(high >> 15),
    code(high >> 10),
    code(high >> 5),
    code(high),
    code(low >> 20),
    code(low >> 15),
    code(low >> 10),
    code(low >> 5),
    code(low),
    code(index >> 15),
    code(index >> 10),
    code(index >> 5),
    code(index),
  );
}

/** Parses a job id. Returns undefined unless the text is in the canonical form that `mintJobId` produces. */
export function parseJobId(text: string): JobIdComponents | undefined {
  if (text.length !== JOB_ID_LENGTH || text.charCodeAt(0) !== PREFIX_CODE) return undefined;
  const groupId = digits(text, 1, 3);
  const high = digits(text, 3, 8);
  const low = digits(text, 8, 13);
  const index = digits(text, 13, 17);
  if (groupId < 0 || high < 0 || low < 0 || index < 0) return undefined;
  return { groupId, slot: high * HALF_SLOT + low, index };
}

function code(value: number): number {
  return CODES[value & 31] as number;
}

/** Parses up to five base32 digits as a number. Returns -1 if a character is not a digit. */
function digits(text: string, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at += 1) {
    const charCode = text.charCodeAt(at);
    const digit = charCode < 128 ? (DIGITS[charCode] as number) : NO_DIGIT;
    if (digit === NO_DIGIT) return -1;
    value = (value << 5) | digit;
  }
  return value;
}
