import type { SubmitJobs } from '../../model/commands/commands.js';
import { SETTLED_JOBS_LEAVE_LEVEL, UNTRACED_KEYS_LEVEL } from '../../model/records/feature-levels.js';
import { SpecsHasher } from '../../model/records/jobs/specs-hash.js';
import type { SpecsHash } from '../../model/records/jobs/specs-hash.js';
import { hasTraceContext, withoutTraceContext } from '../../model/records/jobs/trace-context.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';

/** The hashes by which a repeated submission is recognized. They are equal if the jobs have no trace context. */
export interface SubmissionHashes {
  /** The hash that is stored with a new key. From feature level 13, it leaves out trace context. */
  readonly stored: SpecsHash;
  /** The hash that a key from an earlier level has: that of the jobs as they were sent, unless they inherit a limit key. */
  readonly exact: SpecsHash;
}

/** `own` are the command's own specs, which have been hashed already. */
export function hashSubmission(
  featureLevel: number,
  command: SubmitJobs,
  own: readonly SharedSpec[],
): SubmissionHashes {
  const { specs, staged, untracedHash, contextFreeHash } = command;
  if (contextFreeHash !== undefined) return { stored: contextFreeHash, exact: contextFreeHash };
  if (staged !== undefined) return { stored: untracedHash ?? staged, exact: staged };
  const exact = exactHash(featureLevel, own);
  if (featureLevel < UNTRACED_KEYS_LEVEL || !specs.some(hasTraceContext)) return { stored: exact, exact };
  const hasher = new SpecsHasher();
  for (const spec of specs) hasher.add(withoutTraceContext(spec));
  return { stored: hasher.finish(), exact };
}

/** Whether a key with the hash `known` was stored for this submission. A key from before level 4 matches any jobs. */
export function matchesSubmission(known: SpecsHash, { stored, exact }: SubmissionHashes): boolean {
  return (known.specsHashA === 0 && known.specsHashB === 0) || isEqual(known, stored) || isEqual(known, exact);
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
