import { jobSpec } from '../job.js';
import type { JobSpec } from '../job.js';
import { amountsText } from '../../../record-declarations/cells.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { hashSpec } from '../specs-hash.js';

/**
 * A job spec, together with values computed from it. To save memory, jobs with equal specs usually share one such
 * object.
 */
export interface SharedSpec {
  readonly spec: JobSpec;
  /** A key that is equal for jobs with the same queue and the same requirements for a worker. */
  readonly classKey: string;
  /** One 32-bit half of the spec's 64-bit hash. `hashB` is the other half. */
  readonly hashA: number;
  readonly hashB: number;
  /**
   * If true, the spec may be stored in serialized form to save memory. That applies to a short spec that only one job
   * has used so far.
   */
  isPackable: boolean;
}

const CACHE_SIZE = 4_096;
/** A job spec is cached only if its strings total at most this many UTF-16 code units. This bounds the cache's size. */
const MAX_CACHED_TEXT_UNITS = 4_096;
/**
 * A job spec is stored in serialized form only if its strings total at most this many UTF-16 code units. Serializing a
 * longer spec would save little memory and make it slow to read.
 */
const MAX_PACKED_TEXT_UNITS = 512;

/**
 * A cache of recently seen job specs, which lets jobs with equal specs share one spec object. That saves memory when a
 * million equal jobs are submitted one by one. The cache's contents never affect the result of a command.
 */
export class SharedSpecs {
  private readonly specs: (SharedSpec | undefined)[] = new Array<undefined>(CACHE_SIZE).fill(undefined);
  private readonly classKeys = new Map<string, string>();
  private readonly lanes = new HashLanes();
  private last: { readonly given: JobSpec; readonly shared: SharedSpec } | undefined = undefined;

  share(given: JobSpec): SharedSpec {
    if (this.last?.given === given) return seenAgain(this.last.shared);
    const shared = this.find(given);
    this.last = { given, shared };
    return shared;
  }

  private find(spec: JobSpec): SharedSpec {
    const { a: hashA, b: hashB, textUnits } = hashSpec(this.lanes, spec);
    const place = hashA & (CACHE_SIZE - 1);
    const known = this.specs[place];
    if (known?.hashA === hashA && known.hashB === hashB && jobSpec.equal(known.spec, spec)) return seenAgain(known);
    const isPackable = textUnits <= MAX_PACKED_TEXT_UNITS;
    const shared = { spec, hashA, hashB, isPackable, classKey: this.classKeyOf(spec) };
    if (textUnits <= MAX_CACHED_TEXT_UNITS) this.specs[place] = shared;
    return shared;
  }

  /**
   * Builds a key that is equal for jobs with the same queue and the same requirements for a worker. Each string in the
   * key is prefixed with its length, so different jobs can't produce the same key by accident. Equal keys share one
   * string object, to save memory.
   */
  private classKeyOf({ task, queue, workerLabels, resources, constraints }: JobSpec): string {
    let key: string = task.kind === 'handler' ? `handler ${task.handler.length}:${task.handler}` : task.kind;
    key += ` ${queue.length}:${queue}`;
    for (const label of Object.keys(workerLabels).sort()) {
      const value = workerLabels[label] as string;
      key += ` ${label.length}:${label}=${value.length}:${value}`;
    }
    if (resources !== undefined) key += ` holds ${amountsText(resources)}`;
    if (constraints !== undefined) key += ` where ${JSON.stringify(constraints)}`;
    const known = this.classKeys.get(key);
    if (known !== undefined) return known;
    if (this.classKeys.size >= CACHE_SIZE) this.classKeys.clear();
    this.classKeys.set(key, key);
    return key;
  }
}

function seenAgain(shared: SharedSpec): SharedSpec {
  shared.isPackable = false;
  return shared;
}
