import type { SubmitJobs } from '../../model/commands/commands.js';
import {
  IGNORED_LIMIT_KEYS_LEVEL,
  SETTLED_JOBS_LEAVE_LEVEL,
  UNTRACED_KEYS_LEVEL,
} from '../../model/records/feature-levels.js';
import { GENERATED_KEY_PREFIX } from '../../model/records/jobs/idempotency-key.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { hasLimitKeys, withoutSenderContext } from '../../model/records/jobs/sender-context.js';
import { SpecsHasher } from '../../model/records/jobs/specs-hash.js';
import type { SpecsHash } from '../../model/records/jobs/specs-hash.js';
import { hasTraceContext, withoutTraceContext } from '../../model/records/jobs/trace-context.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';

/** The hashes by which a repeated submission is recognized. They are equal without trace context and limit keys. */
export interface SubmissionHashes {
  /** The hash that is stored with a new key. From feature level 19, it leaves out limit keys too. */
  readonly stored: SpecsHash;
  /** The hash without trace context, which is what a key from the levels 13 to 18 has. */
  readonly untraced: SpecsHash;
  /** The hash of the jobs as they were sent, which is what a key from an earlier level has. */
  readonly exact: SpecsHash;
}

/** `own` are the command's own specs, which have been hashed already. */
export function hashSubmission(
  featureLevel: number,
  command: SubmitJobs,
  own: readonly SharedSpec[],
): SubmissionHashes {
  const { specs, staged, idempotencyKey } = command;
  if (staged !== undefined) {
    const untraced = command.untracedHash ?? staged;
    return { stored: command.contextFreeHash ?? untraced, untraced, exact: staged };
  }
  const exact = exactHash(featureLevel, own);
  const isTraced = featureLevel >= UNTRACED_KEYS_LEVEL && specs.some(hasTraceContext);
  const untraced = isTraced ? hashOf(specs.map(withoutTraceContext)) : exact;
  const ignoresKeys = specs.some(hasLimitKeys) && ignoresLimitKeys(featureLevel, idempotencyKey);
  return { stored: ignoresKeys ? hashOf(specs.map(withoutSenderContext)) : untraced, untraced, exact };
}

/** A generated key only serves to resend the same request, so its jobs need not be hashed a second time. */
export function ignoresLimitKeys(featureLevel: number, idempotencyKey: string): boolean {
  const isUsersKey = idempotencyKey !== '' && !idempotencyKey.startsWith(GENERATED_KEY_PREFIX);
  return isUsersKey && featureLevel >= IGNORED_LIMIT_KEYS_LEVEL;
}

/** Whether a key with the hash `known` was stored for this submission. A key from before level 4 matches any jobs. */
export function matchesSubmission(known: SpecsHash, { stored, untraced, exact }: SubmissionHashes): boolean {
  if (known.specsHashA === 0 && known.specsHashB === 0) return true;
  return isEqual(known, stored) || isEqual(known, untraced) || isEqual(known, exact);
}

function hashOf(specs: readonly JobSpec[]): SpecsHash {
  const hasher = new SpecsHasher();
  for (const spec of specs) hasher.add(spec);
  return hasher.finish();
}

function exactHash(featureLevel: number, specs: readonly SharedSpec[]): SpecsHash {
  if (featureLevel < SETTLED_JOBS_LEAVE_LEVEL) return { specsHashA: 0, specsHashB: 0 };
  const hasher = new SpecsHasher();
  for (const { hashA, hashB } of specs) hasher.addHashed(hashA, hashB);
  return hasher.finish();
}

function isEqual(left: SpecsHash, right: SpecsHash): boolean {
  return left.specsHashA === right.specsHashA && left.specsHashB === right.specsHashB;
}
