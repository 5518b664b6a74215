import { jobSpec } from '../job.js';
import type { JobSpec } from '../job.js';
import { amountsText } from '../record/cells.js';
import { HashLanes } from '../record/hash-lanes.js';
import { hashSpec } from '../specs-hash.js';

export interface ClassedSpec {
  readonly spec: JobSpec;
  /** What decides which workers can run a job, and its queue. */
  readonly classKey: string;
}

/** A spec with what follows from it, shared by jobs with equal specs where that is cheap to see. */
export interface SharedSpec extends ClassedSpec {
  /** Hash of the whole spec. */
  readonly hashA: number;
  readonly hashB: number;
}

const CACHE_SIZE = 4_096;
/** Longer specs are not kept in the cache, which so holds 16 Mi units at most. */
const MAX_CACHED_TEXT_UNITS = 4_096;

/**
 * Finds specs that are equal to one seen lately, so that a million jobs submitted one by one share them. Those of one command are shared as they are
 * read. It is a cache and no part of the state: what is in it changes memory, never a result.
 */
export class SharedSpecs {
  private readonly specs: (SharedSpec | undefined)[] = new Array<undefined>(CACHE_SIZE).fill(undefined);
  private readonly classKeys = new Map<string, string>();
  private readonly lanes = new HashLanes();
  private last: { readonly given: JobSpec; readonly shared: SharedSpec } | undefined = undefined;
  private lastClass: ClassedSpec | undefined = undefined;

  share(given: JobSpec): SharedSpec {
    if (this.last?.given === given) return this.last.shared;
    const shared = this.find(given);
    this.last = { given, shared };
    return shared;
  }

  /** Quicker than `share`, for a spec that may be packed next. */
  classify(spec: JobSpec): ClassedSpec {
    return { spec, classKey: this.classKeyOf(spec) };
  }

  private find(spec: JobSpec): SharedSpec {
    const { a: hashA, b: hashB, textUnits } = hashSpec(this.lanes, spec);
    const place = hashA & (CACHE_SIZE - 1);
    const known = this.specs[place];
    if (known?.hashA === hashA && known.hashB === hashB && jobSpec.equal(known.spec, spec)) return known;
    const shared = { spec, hashA, hashB, classKey: this.classKeyOf(spec) };
    if (textUnits <= MAX_CACHED_TEXT_UNITS) this.specs[place] = shared;
    return shared;
  }

  private classKeyOf(spec: JobSpec): string {
    if (this.lastClass === undefined || !haveSameNeeds(this.lastClass.spec, spec))
      this.lastClass = { spec, classKey: this.makeClassKey(spec) };
    return this.lastClass.classKey;
  }

  /** Each part with its length, so that no two are confused. Jobs have few different ones, and share them. */
  private makeClassKey({ task, queue, workerLabels, resources, constraints }: JobSpec): string {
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

/** Seen at a glance: specs that were read together have the very same objects where they are equal. */
function haveSameNeeds(left: JobSpec, right: JobSpec): boolean {
  return (
    left.task.kind === right.task.kind &&
    handlerOf(left) === handlerOf(right) &&
    left.queue === right.queue &&
    left.workerLabels === right.workerLabels &&
    left.resources === right.resources &&
    left.constraints === right.constraints
  );
}

function handlerOf({ task }: JobSpec): string | undefined {
  return task.kind === 'handler' ? task.handler : undefined;
}
