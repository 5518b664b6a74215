import { Column } from '../../../collections/column.js';
import { HandleHeap } from '../../../collections/handle-heap.js';
import { HandleLists } from '../../../collections/handle-lists.js';
import type { HandleList } from '../../../collections/handle-lists.js';
import { HandleTable, NO_HANDLE } from '../../../collections/handles.js';
import type { KeyStore } from './key-store.js';

/** The keys of all queues beyond `maxQueues` count for this one name, which no queue can have. */
export const OTHER_QUEUES = '(others)';

/** The keys of one queue, oldest first. */
interface QueueKeys extends HandleList {
  readonly handle: number;
  readonly name: string;
  weight: number;
}

/** Tracks how much of a pool each queue's keys take, to find the queue that a full pool refuses or drops from. */
export class KeyQueues {
  private readonly queues = new HandleTable<QueueKeys>();
  private readonly byName = new Map<string, QueueKeys>();
  private readonly queueOfKey = new Column(Int32Array);
  private readonly lists = new HandleLists();
  private readonly largestFirst = new HandleHeap((left, right) =>
    this.losesBefore(this.queues.get(left), this.queues.get(right)),
  );

  /** `maxQueues` bounds the memory on the JavaScript heap, because any submission may name a new queue. */
  constructor(
    private readonly store: Pick<KeyStore, 'weightOf' | 'addedAtMs'>,
    private readonly maxQueues: number,
  ) {}

  /** Returns the name that a new key of this queue counts for. */
  nameFor(queue: string): string {
    return this.byName.size < this.maxQueues || this.byName.has(queue) ? queue : OTHER_QUEUES;
  }

  /** The queue whose keys take the most room. */
  get largest(): Pick<QueueKeys, 'name' | 'weight'> | undefined {
    const { first } = this.largestFirst;
    return first === undefined ? undefined : this.queues.get(first);
  }

  weightOf(name: string): number {
    return this.byName.get(name)?.weight ?? 0;
  }

  /** Whether a queue of this weight must leave a pool's `spare` room to others: it has more, and no queue is larger. */
  exceedsShare(weight: number, spare: number): boolean {
    return weight > spare && weight >= (this.largest?.weight ?? 0);
  }

  has(key: number): boolean {
    return this.queueOfKey.get(key) !== NO_HANDLE;
  }

  nameOf(key: number): string {
    return this.queueOf(key).name;
  }

  /** Records which queue a key counts for. Call `append` next. A restore can do that only when it has all keys. */
  assign(key: number, name: string): void {
    let queue = this.byName.get(name);
    if (queue === undefined) {
      queue = this.queues.add((handle) => ({ handle, name, weight: 0, first: NO_HANDLE, last: NO_HANDLE }));
      this.byName.set(name, queue);
    }
    this.queueOfKey.set(key, queue.handle);
  }

  /** Makes the key the newest of its queue. */
  append(key: number): void {
    const queue = this.queueOf(key);
    this.lists.append(queue, key);
    queue.weight += this.store.weightOf(key);
    if (queue.first === key) this.largestFirst.add(queue.handle);
    else this.largestFirst.update(queue.handle);
  }

  remove(key: number): void {
    const queue = this.queueOf(key);
    this.queueOfKey.set(key, NO_HANDLE);
    this.lists.remove(queue, key);
    queue.weight -= this.store.weightOf(key);
    if (queue.weight > 0) return this.largestFirst.update(queue.handle);
    this.largestFirst.remove(queue.handle);
    this.byName.delete(queue.name);
    this.queues.delete(queue.handle);
  }

  /**
   * Returns the oldest key of the largest queue. The queue `name` is measured with the key that it is about to get, so
   * that it can't make an equally large queue pay for that key. There must be at least one key.
   */
  nextToDrop(name: string, addingWeight: number): number {
    const largest = this.queues.get(this.largestFirst.first as number);
    const adding = this.byName.get(name);
    return adding !== undefined && adding.weight + addingWeight >= largest.weight ? adding.first : largest.first;
  }

  private queueOf(key: number): QueueKeys {
    return this.queues.get(this.queueOfKey.get(key));
  }

  private losesBefore(left: QueueKeys, right: QueueKeys): boolean {
    if (left.weight !== right.weight) return left.weight > right.weight;
    const laterByMs = this.store.addedAtMs(left.first) - this.store.addedAtMs(right.first);
    return laterByMs === 0 ? left.name < right.name : laterByMs < 0;
  }
}
