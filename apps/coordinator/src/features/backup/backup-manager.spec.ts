import type { Logger } from '@synod/base';
import { nominalTimes } from '@synod/cron';
import { VirtualClock } from '@synod/testkit';
import { advance, quiet } from '../../testing/basics.spec-support.js';
import { BackupManager, CHECK_INTERVAL_MS, RETRY_MS } from './backup-manager.js';
import type { BackupStore, StoredBackup } from './backup-store.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const TIMEOUT_MS = 10 * MINUTE_MS;
/** The time at which each test's clock starts: 02:30 UTC. */
const START_MS = Date.UTC(2026, 11, 22, 2, 30);

/** An in-memory backup store. Each write waits until `gate` resolves or the write is aborted. */
class Files implements BackupStore {
  readonly sizes = new Map<string, number>();
  gate: Promise<unknown> = Promise.resolve();
  fault: Error | undefined;
  writing = 0;
  mostAtOnce = 0;

  newest(): Promise<StoredBackup | undefined> {
    return Promise.resolve(undefined);
  }

  async store(name: string, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number> {
    this.writing += 1;
    this.mostAtOnce = Math.max(this.mostAtOnce, this.writing);
    try {
      let size = 0;
      for await (const chunk of chunks) size += chunk.length;
      await Promise.race([this.gate, new Promise((resolve) => signal.addEventListener('abort', resolve))]);
      signal.throwIfAborted();
      if (this.fault !== undefined) throw this.fault;
      this.sizes.set(name, size);
      return size;
    } finally {
      this.writing -= 1;
    }
  }

  needsCopy({ name }: StoredBackup): Promise<boolean> {
    return Promise.resolve(!this.sizes.has(name));
  }

  read(): Promise<undefined> {
    return Promise.resolve(undefined);
  }
}

/**
 * A simulated group of coordinators, each with a backup manager. If `shared` is set, they all use one backup store.
 * Otherwise each has its own.
 */
class Group {
  readonly clock = new VirtualClock(START_MS);
  readonly files: readonly Files[];
  readonly managers: readonly BackupManager[];
  readonly errors: string[] = [];
  readonly unreachable = new Set<number>();
  held = false;

  constructor(size: number, shared = false) {
    const one = new Files();
    this.files = Array.from({ length: size }, () => (shared ? one : new Files()));
    this.managers = this.files.map((files, index) => this.managerOf(files, index));
    for (const manager of this.managers) manager.start();
  }

  private managerOf(store: Files, index: number): BackupManager {
    const error: Logger['error'] = (fields) => this.errors.push(`c${index}: ${(fields['error'] as Error).message}`);
    const others = () =>
      this.managers.flatMap((manager, at) => (at === index || this.unreachable.has(at) ? [] : [{ at, manager }]));
    return new BackupManager({
      clusterId: 'k',
      store,
      timeoutMs: TIMEOUT_MS,
      clock: this.clock,
      timers: this.clock,
      logger: { ...quiet, error },
      times: nominalTimes({ kind: 'every', everyMs: HOUR_MS, offsetMs: 0 }),
      create: () => chunks(7),
      queryPeers: () => Promise.resolve(others().map(({ at, manager }) => ({ id: String(at), ...manager.status }))),
      fetch: (from, name) => chunks(this.files[Number(from)]?.sizes.get(name) ?? 0),
      isHeld: () => this.held,
    });
  }

  pass(durationMs: number): Promise<void> {
    return advance(this.clock, durationMs, CHECK_INTERVAL_MS);
  }

  lead(index: number): void {
    for (const [at, manager] of this.managers.entries()) if (at !== index) manager.onLeadershipLost();
    this.managers[index]?.onLeadershipGained();
  }

  /** Returns one string for each coordinator, which lists the times (HHMMSS) of the backups in its store. */
  times(): string[] {
    return this.files.map(({ sizes }) => [...sizes.keys()].map((name) => name.slice(9, 15)).join());
  }
}

async function* chunks(size: number): AsyncGenerator<Uint8Array> {
  yield Buffer.alloc(size);
}

describe('scheduled backups', () => {
  it('the leader creates the first at once and the others when they are due; each member has a copy', async () => {
    const group = new Group(3);
    await group.pass(MINUTE_MS);
    expect(group.times()).toEqual(['', '', '']);
    group.lead(0);
    await group.pass(MINUTE_MS);
    expect(group.times()).toEqual(['023105', '023105', '023105']);
    await group.pass(HOUR_MS);
    expect(group.times()).toEqual(['023105,030000', '023105,030000', '023105,030000']);
    const last = { madeAtMs: Date.UTC(2026, 11, 22, 3), sizeBytes: 7 };
    for (const { status } of group.managers) {
      expect(status).toMatchObject({ last, nextAtMs: Date.UTC(2026, 11, 22, 4), problem: '' });
    }
    expect(group.errors).toEqual([]);
  });

  it('members that share a directory have each backup once, written once', async () => {
    const group = new Group(3, true);
    const store = jest.spyOn(group.files[0] as Files, 'store');
    group.lead(1);
    await group.pass(MINUTE_MS);
    expect(store).toHaveBeenCalledTimes(1);
    expect(group.managers.map(({ status }) => status.last?.name)).toEqual(Array(3).fill('20261222T023005Z-k.backup'));
  });

  it('a leader that loses leadership aborts its backup, and the next leader creates it', async () => {
    const group = new Group(3);
    const [first] = group.files as [Files];
    first.gate = new Promise(() => undefined);
    group.lead(0);
    await group.pass(MINUTE_MS);
    expect(first.writing).toBe(1);
    group.lead(1);
    await group.pass(0);
    expect(first.writing).toBe(0);
    first.gate = Promise.resolve();
    await group.pass(MINUTE_MS);
    expect(group.times()).toEqual(['023105', '023105', '023105']);
    expect(group.errors).toEqual([]);
  });

  it('after the leader dies, the new leader creates the next backup only when it is due', async () => {
    const group = new Group(3);
    group.lead(0);
    await group.pass(MINUTE_MS);
    group.unreachable.add(0);
    await group.managers[0]?.stop();
    group.lead(2);
    await group.pass(20 * MINUTE_MS);
    expect(group.times()).toEqual(['023005', '023005', '023005']);
    await group.pass(10 * MINUTE_MS);
    expect(group.times()).toEqual(['023005', '023005,030000', '023005,030000']);
  });

  it('a failed backup is reported, and retried until it succeeds', async () => {
    const group = new Group(1);
    const [files] = group.files as [Files];
    files.fault = new Error('the disk is full');
    group.lead(0);
    await group.pass(RETRY_MS - MINUTE_MS);
    expect(group.errors).toEqual(['c0: the disk is full']);
    expect(group.managers[0]?.status).toMatchObject({ last: undefined, problem: 'the disk is full' });
    files.fault = undefined;
    await group.pass(2 * MINUTE_MS);
    expect(group.managers[0]?.status).toMatchObject({ last: { sizeBytes: 7 }, problem: '' });
  });

  it('a hung backup times out, and two never run at once', async () => {
    const group = new Group(1);
    const [files] = group.files as [Files];
    files.gate = new Promise(() => undefined);
    group.lead(0);
    await group.pass(TIMEOUT_MS + MINUTE_MS);
    expect(group.errors).toEqual(['c0: it took longer than 10m: see what hangs, or raise --backup-timeout']);
    expect(files.writing).toBe(0);
    await group.pass(3 * HOUR_MS);
    expect(files.mostAtOnce).toBe(1);
  });

  it('a failed copy is reported by the member that lacks it, and delays no other member', async () => {
    const group = new Group(3);
    const third = group.files[2] as Files;
    third.fault = new Error('no such directory');
    group.lead(0);
    await group.pass(MINUTE_MS);
    expect(group.times()).toEqual(['023005', '023005', '']);
    expect(group.managers.map(({ status }) => status.problem)).toEqual(['', '', 'no such directory']);
    third.fault = undefined;
    await group.pass(RETRY_MS);
    expect(group.times()).toEqual(['023005', '023005', '023005']);
    expect(group.managers[2]?.status.problem).toBe('');
  });

  it('a backup is reported as overdue if the leader has no backup options', async () => {
    const group = new Group(1);
    await group.pass(TIMEOUT_MS);
    expect(group.errors).toEqual([]);
    await group.pass(MINUTE_MS);
    expect(group.errors).toEqual([expect.stringContaining('no coordinator has made the backup of 2026-12-22T02:30')]);
    group.lead(0);
    await group.pass(RETRY_MS);
    expect(group.managers[0]?.status).toMatchObject({ last: { sizeBytes: 7 }, problem: '' });
  });

  it('a restored cluster creates no backups until it is released', async () => {
    const group = new Group(1);
    group.held = true;
    group.lead(0);
    await group.pass(HOUR_MS);
    expect(group.times()).toEqual(['']);
    expect(group.errors).toEqual([]);
    group.held = false;
    await group.pass(MINUTE_MS);
    expect(group.times()).toEqual(['033005']);
  });

  it('stop waits for a backup to abort, but not forever', async () => {
    const group = new Group(1);
    const [files] = group.files as [Files];
    files.store = () => new Promise(() => undefined);
    group.lead(0);
    await group.pass(MINUTE_MS);
    let stopped = false;
    void group.managers[0]?.stop().then(() => (stopped = true));
    await group.pass(0);
    expect(stopped).toBe(false);
    await group.pass(MINUTE_MS);
    expect(stopped).toBe(true);
  });
});
