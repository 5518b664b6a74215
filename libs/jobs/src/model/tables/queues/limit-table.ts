import { compareText } from '../../../collections/compare.js';
import type { LimitSettings } from '../../records/queues/limit.js';
import { NO_QUEUE_SETTINGS } from '../../records/queues/queue.js';
import { LimitEntry } from './limit-entry.js';
import type { QueueEntry } from './queue-entry.js';
import type { QueueRow, QueueSetup } from './queue-setup.js';
import type { QueueTable } from './queue-table.js';
import type { SetupTable } from './setup-table.js';

/** Begins the id under which a named limit is stored among the queues' settings. No queue's name has a space. */
const SETUP_ID_PREFIX = 'limit ';

/** All named limits. */
export class LimitTable {
  private readonly bySetupId = new Map<string, LimitEntry>();

  constructor(
    private readonly queues: QueueTable,
    private readonly setups: SetupTable,
  ) {}

  get size(): number {
    return this.bySetupId.size;
  }

  find(name: string): LimitEntry | undefined {
    return this.bySetupId.get(SETUP_ID_PREFIX + name);
  }

  /** Finds the limit that a stored row or a timer belongs to. Returns undefined if it belongs to a queue. */
  findBySetupId(setupId: string): LimitEntry | undefined {
    return this.bySetupId.get(setupId);
  }

  /** Returns all limits, sorted by name. */
  all(): LimitEntry[] {
    return [...this.bySetupId.values()].sort((left, right) => compareText(left.name, right.name));
  }

  /** Creates a limit without queues. The caller must then call `set`. */
  create(name: string): LimitEntry {
    return this.add(this.setups.create(SETUP_ID_PREFIX + name));
  }

  /** Replaces a limit's settings. The caller must then re-index the queues that have joined or left it. */
  set(limit: LimitEntry, { queues, ...limits }: LimitSettings, timeMs: number): void {
    const { setup, rates } = limit;
    const formerRate = setup.settings.ratePerKey;
    setup.members = queues;
    this.setups.set(setup, { ...NO_QUEUE_SETTINGS, ...limits }, timeMs);
    rates.changeRatePerKey(formerRate, timeMs);
    this.setMembers(limit, queues);
  }

  /** Removes a limit whose keys have no settings. The caller must then re-index its queues. */
  delete(limit: LimitEntry): void {
    this.setMembers(limit, []);
    limit.rates.clear();
    this.setups.remove(limit.setup);
    this.bySetupId.delete(limit.setup.queue);
  }

  /** Restores a limit from a checkpoint. Returns undefined if the row is invalid, or the limit was already restored. */
  restore(row: QueueRow): QueueSetup | undefined {
    if (!row.queue.startsWith(SETUP_ID_PREFIX) || this.bySetupId.has(row.queue)) return undefined;
    return this.add(this.setups.restore(row)).setup;
  }

  /** Links the restored limits to their queues. Call it after restoring the jobs, and before indexing the queues. */
  finishRestore(): void {
    for (const limit of this.bySetupId.values()) this.setMembers(limit, limit.queues);
  }

  private add(setup: QueueSetup): LimitEntry {
    const limit = new LimitEntry(setup.queue.slice(SETUP_ID_PREFIX.length), setup, this.setups.createKeyRates(setup));
    this.bySetupId.set(setup.queue, limit);
    return limit;
  }

  /** The running jobs of a queue count as soon as it joins, and no longer once it has left. */
  private setMembers(limit: LimitEntry, queues: readonly string[]): void {
    const before = limit.members;
    const after = queues.map((queue) => this.queues.ensure(queue));
    const leaving = before.filter((member) => !after.includes(member));
    const joining = after.filter((member) => !before.includes(member));
    for (const member of leaving) {
      member.limits = member.limits.filter((other) => other !== limit);
      countMember(limit, member, -1);
    }
    for (const member of joining) {
      member.limits = [...member.limits, limit].sort((left, right) => compareText(left.name, right.name));
      countMember(limit, member, 1);
    }
    limit.members = after;
    const staying = after.filter((member) => before.includes(member));
    const keys = new Set([...leaving, ...joining].flatMap((member) => member.runningKeys().map(([key]) => key)));
    for (const member of staying) for (const key of keys) member.keys?.settle(key);
  }
}

function countMember(limit: LimitEntry, member: QueueEntry, sign: 1 | -1): void {
  limit.countRunning(undefined, sign * member.withoutKey.running);
  for (const [key, running] of member.runningKeys()) limit.countRunning(key, sign * running);
}
