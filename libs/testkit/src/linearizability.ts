import { assert } from '@synod/base';

/**
 * Checks linearizability: could a single store, executing one operation at a time, have given the answers that the
 * clients saw? (Herlihy and Wing, 1990.)
 *
 * The checker searches for such an order of the operations, adding one operation at a time (Wing and Gong, 1993). An
 * operation may come next if no remaining operation returned before it was called, and if the model allows its answer.
 * A branch is skipped if the same set of operations has already led to the same state (Lowe, 2017). Operations on
 * different keys don't affect each other, so each key is checked separately (Horn and Kroening, 2015).
 *
 * An operation that got no answer may have taken effect at any time after its call, or never, so the order need not
 * include it. The problem is NP-complete. If the search takes too many steps, the result is `undecided`.
 */

export interface Operation<I, O> {
  readonly input: I;
  /** The answer that the client saw. If it never got one, both this and `returnedAt` are undefined. */
  readonly output: O | undefined;
  /**
   * When the operation was called, in any unit of time. If one operation returned before another was called, it must be
   * ordered before that other operation.
   */
  readonly calledAt: number;
  readonly returnedAt: number | undefined;
  /**
   * An estimate of this operation's position in the true order of execution. It only speeds up the search for a valid
   * order: operations with lower hints are tried first.
   */
  readonly hint?: number | undefined;
}

/** A model of the system executing one operation at a time. It must never mutate a state. */
export interface SequentialModel<S, I, O> {
  initial(): S;
  /**
   * Returns the state after the operation, or undefined if the operation can't produce `output`. Pass undefined as
   * `output` if the client got no answer; any output is then accepted.
   */
  apply(state: S, input: I, output: O | undefined): S | undefined;
  /** Returns a string that is equal for two states exactly when the states are equal. */
  stateKey(state: S): string;
  /**
   * Returns the key that the operation acts on. Operations on different keys are checked separately. If this method is
   * absent, all operations are checked together.
   */
  partition?(input: I): string;
}

export interface LinearizabilityOptions {
  /** The search gives up after trying this many operations for one key (see `partition`). Default 1,000,000. */
  readonly maxSteps?: number;
}

export type LinearizabilityResult<I, O> =
  | { readonly kind: 'linearizable'; readonly steps: number }
  | {
      readonly kind: 'notLinearizable' | 'undecided';
      readonly steps: number;
      readonly partition: string;
      /** The longest sequence of operations that the search could put into a valid order before it got stuck. */
      readonly longestOrder: readonly Operation<I, O>[];
      /**
       * The operation at which the search got stuck. Among the operations missing from `longestOrder`, it returned
       * first.
       */
      readonly stuckAt: Operation<I, O> | undefined;
    };

const DEFAULT_MAX_STEPS = 1_000_000;

export function checkLinearizable<S, I, O>(
  model: SequentialModel<S, I, O>,
  operations: readonly Operation<I, O>[],
  { maxSteps = DEFAULT_MAX_STEPS }: LinearizabilityOptions = {},
): LinearizabilityResult<I, O> {
  let steps = 0;
  for (const [partition, history] of partitionsOf(model, operations)) {
    const search = new Search(model, history, maxSteps);
    const found = search.run();
    steps += search.steps;
    if (found === 'linearizable') continue;
    return { kind: found, steps, partition, ...search.diagnosis() };
  }
  return { kind: 'linearizable', steps };
}

function partitionsOf<S, I, O>(
  model: SequentialModel<S, I, O>,
  operations: readonly Operation<I, O>[],
): [string, Operation<I, O>[]][] {
  const partitions = new Map<string, Operation<I, O>[]>();
  for (const operation of operations) {
    const { calledAt, returnedAt } = operation;
    assert(returnedAt === undefined || returnedAt >= calledAt, 'an operation returns after it was called');
    const key = model.partition?.(operation.input) ?? '';
    const history = partitions.get(key);
    if (history === undefined) partitions.set(key, [operation]);
    else history.push(operation);
  }
  return [...partitions].sort(([left], [right]) => (left < right ? -1 : 1));
}

/**
 * The call or the return of an operation. These entries form a linked list, which holds the operations that the search
 * has not ordered yet.
 */
interface Entry {
  /** The index, in the list of operations being checked, of the operation that this call or return belongs to. */
  readonly id: number;
  readonly isCall: boolean;
  readonly at: number;
  previous: Entry | undefined;
  next: Entry | undefined;
}

/**
 * One step of the search for a valid order: the operations that may come next, and how many of them have been tried.
 */
interface Frame<S> {
  readonly state: S;
  readonly candidates: readonly number[];
  tried: number;
}

class Search<S, I, O> {
  steps = 0;
  private readonly head: Entry = { id: -1, isCall: false, at: -Infinity, previous: undefined, next: undefined };
  private readonly calls: Entry[] = [];
  private readonly returns: (Entry | undefined)[] = [];
  private readonly hints: number[];
  private readonly placed: Uint32Array;
  private readonly order: number[] = [];
  private readonly seen = new Map<string, Uint32Array[]>();
  private longest: number[] = [];
  private answeredLeft: number;

  constructor(
    private readonly model: SequentialModel<S, I, O>,
    private readonly operations: readonly Operation<I, O>[],
    private readonly maxSteps: number,
  ) {
    this.placed = new Uint32Array(Math.ceil(operations.length / 32));
    this.hints = operations.map(({ hint, calledAt }) => hint ?? calledAt);
    this.answeredLeft = operations.filter(({ returnedAt }) => returnedAt !== undefined).length;
    this.link();
  }

  run(): 'linearizable' | 'notLinearizable' | 'undecided' {
    const frames: Frame<S>[] = [this.frame(this.model.initial())];
    while (this.answeredLeft > 0) {
      const frame = frames.at(-1);
      if (frame === undefined) return 'notLinearizable';
      if (this.steps >= this.maxSteps) return 'undecided';
      const id = frame.candidates[frame.tried];
      if (id === undefined) {
        frames.pop();
        if (frames.length > 0) this.takeBack();
        continue;
      }
      frame.tried += 1;
      this.steps += 1;
      const operation = this.operations[id] as Operation<I, O>;
      const next = this.model.apply(frame.state, operation.input, operation.output);
      if (next === undefined) continue;
      this.place(id);
      if (this.isNew(next)) frames.push(this.frame(next));
      else this.takeBack();
    }
    return 'linearizable';
  }

  diagnosis(): { readonly longestOrder: Operation<I, O>[]; readonly stuckAt: Operation<I, O> | undefined } {
    this.noteLongest();
    const inOrder = new Set(this.longest);
    const left = this.operations.filter(({ returnedAt }, id) => returnedAt !== undefined && !inOrder.has(id));
    left.sort((one, other) => (one.returnedAt ?? 0) - (other.returnedAt ?? 0));
    return { longestOrder: this.longest.map((id) => this.operations[id] as Operation<I, O>), stuckAt: left[0] };
  }

  private noteLongest(): void {
    if (this.order.length > this.longest.length) this.longest = [...this.order];
  }

  /**
   * Collects the operations that may come next in the order, sorted by `hint`. An operation may come next if it was
   * called before the earliest return among the operations that are not ordered yet.
   */
  private frame(state: S): Frame<S> {
    const candidates: number[] = [];
    for (let entry = this.head.next; entry?.isCall === true; entry = entry.next) candidates.push(entry.id);
    candidates.sort((left, right) => (this.hints[left] ?? 0) - (this.hints[right] ?? 0) || left - right);
    return { state, candidates, tried: 0 };
  }

  private place(id: number): void {
    this.order.push(id);
    this.placed[id >>> 5] = (this.placed[id >>> 5] ?? 0) | (1 << (id & 31));
    unlink(this.calls[id]);
    unlink(this.returns[id]);
    if (this.returns[id] !== undefined) this.answeredLeft -= 1;
  }

  private takeBack(): void {
    this.noteLongest();
    const id = this.order.pop();
    if (id === undefined) return;
    this.placed[id >>> 5] = (this.placed[id >>> 5] ?? 0) & ~(1 << (id & 31));
    // Put the return and the call back into the list, in the reverse order of their removal. Each entry's `next` and
    // `previous` links are then still valid.
    relink(this.returns[id]);
    relink(this.calls[id]);
    if (this.returns[id] !== undefined) this.answeredLeft += 1;
  }

  /**
   * Whether the search is here for the first time. Returns false if the same set of operations has already led to
   * `state`, so that the search can skip this branch.
   */
  private isNew(state: S): boolean {
    let hash = 0x811c9dc5;
    for (const word of this.placed) hash = Math.imul(hash ^ word, 0x01000193) >>> 0;
    const key = `${hash} ${this.model.stateKey(state)}`;
    const known = this.seen.get(key);
    if (known === undefined) this.seen.set(key, [this.placed.slice()]);
    else if (known.some((placed) => placed.every((word, index) => word === this.placed[index]))) return false;
    else known.push(this.placed.slice());
    return true;
  }

  /**
   * Builds a linked list of all calls and returns, in time order. If a call and a return have the same time, the call
   * comes first, so that the two operations count as concurrent.
   */
  private link(): void {
    const entries: Entry[] = [];
    this.operations.forEach(({ calledAt, returnedAt }, id) => {
      const call: Entry = { id, isCall: true, at: calledAt, previous: undefined, next: undefined };
      this.calls.push(call);
      entries.push(call);
      if (returnedAt === undefined) return void this.returns.push(undefined);
      const end: Entry = { id, isCall: false, at: returnedAt, previous: undefined, next: undefined };
      this.returns.push(end);
      entries.push(end);
    });
    entries.sort(
      (left, right) => left.at - right.at || Number(right.isCall) - Number(left.isCall) || left.id - right.id,
    );
    let last = this.head;
    for (const entry of entries) {
      last.next = entry;
      entry.previous = last;
      last = entry;
    }
  }
}

function unlink(entry: Entry | undefined): void {
  if (entry === undefined) return;
  if (entry.previous !== undefined) entry.previous.next = entry.next;
  if (entry.next !== undefined) entry.next.previous = entry.previous;
}

function relink(entry: Entry | undefined): void {
  if (entry === undefined) return;
  if (entry.previous !== undefined) entry.previous.next = entry;
  if (entry.next !== undefined) entry.next.previous = entry;
}
