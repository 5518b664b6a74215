import { jobSpec } from '../job.js';
import type { JobSpec } from '../job.js';
import { amountsText } from '../../../record-declarations/cells.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { hashSpec } from '../specs-hash.js';

/** A job spec with values derived from it. Jobs with equal specs share one object when the cache finds the match. */
export interface SharedSpec {
  readonly spec: JobSpec;
  /** Encodes the job's queue and everything that decides which workers can run the job. */
  readonly classKey: string;
  /** Hash of the whole spec. */
  readonly hashA: number;
  readonly hashB: number;
  /** True if the spec is short and was seen only once, so that storing it serialized saves memory. */
  isPackable: boolean;
}

const CACHE_SIZE = 4_096;
/** Longer specs are not cached, which limits the cache to 16 Mi UTF-16 units. */
const MAX_CACHED_TEXT_UNITS = 4_096;
/** Longer specs are not stored serialized: that would save little memory, and they would be slow to read. */
const MAX_PACKED_TEXT_UNITS = 512;

/**
 * Interns recently seen specs, so that a million equal jobs submitted one by one share one spec. Equal specs within one
 * command are already shared by the decoder. This is only a cache: its contents affect memory use, never a result.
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
   * Builds a key that is equal for jobs with the same queue and worker requirements. Strings are prefixed with their
   * length to keep keys unambiguous. There are few distinct keys, so they are interned.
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
