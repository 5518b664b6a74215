import { jobSpec } from '../records/jobs/job.js';
import type { JobSpec } from '../records/jobs/job.js';
import { amountsText } from '../../record-declarations/cells.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import { hashSpec } from '../records/jobs/specs-hash.js';

export interface ClassifiedSpec {
  readonly spec: JobSpec;
  /** A key that is equal for jobs with the same queue and the same requirements for a worker. */
  readonly classKey: string;
}

/** A job spec with its hash. To save memory, jobs with equal specs usually share one such object. */
export interface SharedSpec extends ClassifiedSpec {
  /** One 32-bit half of the spec's 64-bit hash. `hashB` is the other half. */
  readonly hashA: number;
  readonly hashB: number;
}

const CACHE_SIZE = 4_096;
/** A job spec is cached only if its strings total at most this many UTF-16 code units. This bounds the cache's size. */
const MAX_CACHED_TEXT_UNITS = 4_096;

/**
 * A cache of recently seen job specs, which lets jobs with equal specs share one spec object. That saves memory when
 * many equal jobs are submitted one by one. The cache's contents never affect the result of a command.
 */
export class SharedSpecs {
  private readonly specs: (SharedSpec | undefined)[] = new Array<undefined>(CACHE_SIZE).fill(undefined);
  private readonly classKeys = new Map<string, string>();
  private readonly lanes = new HashLanes();
  private last: { readonly given: JobSpec; readonly shared: SharedSpec } | undefined = undefined;
  private lastClassified: ClassifiedSpec | undefined = undefined;

  share(given: JobSpec): SharedSpec {
    if (this.last?.given === given) return this.last.shared;
    const shared = this.find(given);
    this.last = { given, shared };
    return shared;
  }

  /** Finds the class of a spec without hashing or keeping the spec. */
  classify(spec: JobSpec): ClassifiedSpec {
    const last = this.lastClassified;
    const classKey = last !== undefined && haveSameNeeds(last.spec, spec) ? last.classKey : this.classKeyOf(spec);
    this.lastClassified = { spec, classKey };
    return this.lastClassified;
  }

  private find(spec: JobSpec): SharedSpec {
    const { a: hashA, b: hashB, textUnits } = hashSpec(this.lanes, spec);
    const place = hashA & (CACHE_SIZE - 1);
    const known = this.specs[place];
    if (known?.hashA === hashA && known.hashB === hashB && jobSpec.equal(known.spec, spec)) return known;
    const shared = { spec, hashA, hashB, classKey: this.classify(spec).classKey };
    if (textUnits <= MAX_CACHED_TEXT_UNITS) this.specs[place] = shared;
    return shared;
  }

  /**
   * Builds a key that is equal for jobs with the same queue and the same requirements for a worker. Each string in the
   * key is prefixed with its length, so different jobs can't produce the same key by accident. Equal keys share one
   * string object, to save memory.
   *
   * The backlog's budget counts these keys by their hashes, so changing their text needs a new feature level.
   */
  private classKeyOf({ task, queue, workerLabels, resources, constraints, cleanUpTimeoutMs }: JobSpec): string {
    let key: string = task.kind === 'handler' ? `handler ${task.handler.length}:${task.handler}` : task.kind;
    key += ` ${queue.length}:${queue}`;
    for (const label of Object.keys(workerLabels).sort()) {
      const value = workerLabels[label] as string;
      key += ` ${label.length}:${label}=${value.length}:${value}`;
    }
    if (resources !== undefined) key += ` holds ${amountsText(resources)}`;
    if (constraints !== undefined) key += ` where ${JSON.stringify(constraints)}`;
    if (cleanUpTimeoutMs !== undefined) key += ' cleans up';
    const known = this.classKeys.get(key);
    if (known !== undefined) return known;
    if (this.classKeys.size >= CACHE_SIZE) this.classKeys.clear();
    this.classKeys.set(key, key);
    return key;
  }
}

/** A quick test that two specs have the same class. It succeeds for specs that were decoded from the same columns. */
function haveSameNeeds(left: JobSpec, right: JobSpec): boolean {
  return (
    left.queue === right.queue &&
    left.task.kind === right.task.kind &&
    handlerOf(left) === handlerOf(right) &&
    left.workerLabels === right.workerLabels &&
    left.cleanUpTimeoutMs === right.cleanUpTimeoutMs &&
    left.resources === right.resources &&
    left.constraints === right.constraints
  );
}

function handlerOf({ task }: JobSpec): string | undefined {
  return task.kind === 'handler' ? task.handler : undefined;
}
