import { jobSpec } from '../job.js';
import type { JobSpec } from '../job.js';
import { amountsText } from '../../../record-declarations/cells.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { hashSpec } from '../specs-hash.js';

/** A spec with what follows from it, shared by jobs with equal specs where that is cheap to see. */
export interface SharedSpec {
  readonly spec: JobSpec;
  /** What decides which workers can run a job, and its queue. */
  readonly classKey: string;
  /** Hash of the whole spec. */
  readonly hashA: number;
  readonly hashB: number;
  /** It is short, and was seen only once: a copy of it in a pack takes less room than it does. */
  isPackable: boolean;
}

const CACHE_SIZE = 4_096;
/** Longer specs are not kept in the cache, which so holds 16 Mi units at most. */
const MAX_CACHED_TEXT_UNITS = 4_096;
/** A longer one takes hardly less room in a pack, and is slow to unpack. */
const MAX_PACKED_TEXT_UNITS = 512;

/**
 * Finds specs that are equal to one seen lately, so that a million jobs submitted one by one share them. Those of one command are shared as they are
 * read. It is a cache and no part of the state: what is in it changes memory, never a result.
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

  /** Each part with its length, so that no two are confused. Jobs have few different ones, and share them. */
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
