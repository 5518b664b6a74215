import { jobSpec } from './job.js';
import type { JobSpec } from './job.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';

/**
 * A 64-bit hash of a submission's job specs, as two 32-bit numbers. It is stored with the idempotency key, to detect
 * reuse of the key for different jobs. Both numbers are 0 if the key was stored before feature level 4.
 */
export interface SpecsHash {
  readonly specsHashA: number;
  readonly specsHashB: number;
}

/** Hashes the specs of a submission, in order. */
export class SpecsHasher {
  private readonly all = new HashLanes().begin(0);
  private readonly one = new HashLanes();
  private last: JobSpec | undefined = undefined;

  add(spec: JobSpec): void {
    if (spec !== this.last) hashSpec(this.one, spec);
    this.last = spec;
    this.addHashed(this.one.a, this.one.b);
  }

  /**
   * Adds one job spec to the submission's hash. Use this when the spec was already hashed with `hashSpec`, and pass the
   * two halves of that result.
   */
  addHashed(hashA: number, hashB: number): void {
    this.all.word(hashA).word(hashB);
  }

  finish(): SpecsHash {
    const { a, b } = this.all.finish();
    return { specsHashA: a | 1, specsHashB: b };
  }
}

export function hashSpec(lanes: HashLanes, spec: JobSpec): HashLanes {
  jobSpec.mix(lanes.begin(0), spec);
  return lanes.finish();
}
