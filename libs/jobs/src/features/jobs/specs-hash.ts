import { jobSpec } from './job.js';
import type { JobSpec } from './job.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';

/** What an idempotency key remembers of its submission. 0 and 0 stand for a key from before feature level 4, of which it isn't known. */
export interface SpecsHash {
  readonly specsHashA: number;
  readonly specsHashB: number;
}

/** The hash of a submission's specs, one after the other. */
export class SpecsHasher {
  private readonly all = new HashLanes().begin(0);
  private readonly one = new HashLanes();
  private last: JobSpec | undefined = undefined;

  add(spec: JobSpec): void {
    if (spec !== this.last) hashSpec(this.one, spec);
    this.last = spec;
    this.addHashed(this.one.a, this.one.b);
  }

  /** A spec of which `hashSpec` is known. */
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
