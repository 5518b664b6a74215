import {
  MemoryHistoryStore,
  newMemoryDisk,
  newMemoryCheckpointDisk,
  openMemoryCheckpointStore,
  openMemoryLogStore,
} from '@synod/storage';
import type { DiskLevel, LogIdentity, LogStore, MemoryCheckpointStore, MemoryLogStore } from '@synod/storage';
import type { SnapshotFiles } from './snapshots.js';
import type { SeededRandom, VirtualClock } from '@synod/testkit';
import type { SimulatedProcess } from './process.js';

/** The simulated disk of one coordinator. Its content survives restarts, and its flushes can be slow, hang or fail. */
export class CoordinatorDisk {
  readonly content = newMemoryDisk();
  readonly snapshots: SnapshotFiles = { outgoing: undefined, incoming: undefined };
  readonly history = new MemoryHistoryStore();
  minFlushMs = 0.2;
  maxFlushMs = 1;
  level: DiskLevel = 'ok';
  failedFlushes = 0;
  lostFlushes = 0;
  private hung = false;
  private failNext = false;
  private parked: (() => void)[] = [];
  private readonly checkpointContent = newMemoryCheckpointDisk();
  private checkpoint: MemoryCheckpointStore | undefined;
  private open: { store: MemoryLogStore; oldestSinceMs: number | undefined } | undefined;

  constructor(
    private readonly time: VirtualClock,
    private readonly random: SeededRandom,
  ) {}

  /** Opens the log. Never resolves if the process dies first. `onFatal` is called when a flush fails. */
  async openLog(
    process: SimulatedProcess,
    identityIfNew: () => LogIdentity,
    onFatal: (error: Error) => void,
  ): Promise<LogStore> {
    const opened = { store: undefined as MemoryLogStore | undefined, oldestSinceMs: undefined as number | undefined };
    const store = await openMemoryLogStore({
      disk: this.content,
      identityIfNew,
      onFatal,
      flush: async () => {
        opened.oldestSinceMs = process.clock.monotonicMs();
        await this.flush(process);
        opened.oldestSinceMs = undefined;
      },
    });
    this.open = Object.assign(opened, { store });
    return {
      identity: store.identity,
      incarnation: store.incarnation,
      get flushesEver() {
        return store.flushesEver;
      },
      recover: (imageSlot) => store.recover(imageSlot),
      append: (writes) => store.append(writes),
      read: (from, through, maxBytes) => store.read(from, through, maxBytes),
      stats: () => ({
        ...store.stats(),
        oldestOutstandingFlushMs:
          opened.oldestSinceMs === undefined ? 0 : process.clock.monotonicMs() - opened.oldestSinceMs,
      }),
      close: () => store.close(),
    };
  }

  openCheckpoint(process: SimulatedProcess, onFatal: (error: Error) => void): MemoryCheckpointStore {
    this.checkpoint = openMemoryCheckpointStore({
      disk: this.checkpointContent,
      onFatal,
      flush: () => this.flush(process),
      monotonicMs: () => process.clock.monotonicMs(),
    });
    return this.checkpoint;
  }

  /** False from the moment the checkpoint is damaged until it is rebuilt or fetched from another member. */
  get hasIntactCheckpoint(): boolean {
    const { state, absence, damagedKeys } = this.checkpointContent;
    return damagedKeys.size === 0 && (state !== undefined || absence === 'new');
  }

  /** Silently corrupts one record of the checkpoint. Returns false if the checkpoint has no records. */
  damageCheckpoint(): boolean {
    const keys = [...this.checkpointContent.records.keys()];
    const key = keys.length === 0 ? undefined : this.random.pick(keys);
    if (key !== undefined) this.checkpointContent.damagedKeys.add(key);
    return key !== undefined;
  }

  /** Called when the coordinator's process is killed. All unflushed writes are lost. */
  crash(): void {
    if (this.open?.oldestSinceMs !== undefined) this.lostFlushes += 1;
    this.open?.store.crash();
    this.open = undefined;
    this.checkpoint?.crash();
    this.checkpoint = undefined;
    this.checkpointContent.holder = undefined;
    this.content.holder = undefined;
    this.parked = [];
    this.failNext = false;
  }

  hang(): void {
    this.hung = true;
  }

  resume(): void {
    this.hung = false;
    for (const release of this.parked.splice(0)) release();
  }

  failOnce(): void {
    this.failNext = true;
  }

  private flush(process: SimulatedProcess): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        if (!this.failNext) return process.enter(resolve);
        this.failNext = false;
        this.failedFlushes += 1;
        process.enter(() => reject(new Error('simulated EIO')));
      };
      this.time.after(this.random.between(this.minFlushMs, this.maxFlushMs), () => {
        if (this.hung) this.parked.push(finish);
        else finish();
      });
    });
  }
}
