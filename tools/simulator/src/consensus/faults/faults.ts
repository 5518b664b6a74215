import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import type { SimulatedHost } from '../cluster/host.js';
import type { InjectedKind } from '../plan/fault-kinds.js';
import { CLOCK_FAULTS } from './clock-faults.js';
import type { InjectFault, FaultModules } from './context.js';
import { DISASTER_FAULTS } from './disasters.js';
import { DISK_FAULTS } from './disk-faults.js';
import { MEMBER_FAULTS } from './member-faults.js';
import { NETWORK_FAULTS } from './network-faults.js';
import { PROCESS_FAULTS } from './process-faults.js';
import { REQUESTS } from './requests.js';

const FAULTS: Readonly<Record<InjectedKind, InjectFault>> = {
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...DISK_FAULTS,
  ...CLOCK_FAULTS,
  ...REQUESTS,
  ...MEMBER_FAULTS,
  ...DISASTER_FAULTS,
};

const TRY_AGAIN_AFTER_MS = 50;
/**
 * The faults that can be injected only while a snapshot is being transferred. A transfer can be over very quickly, so
 * the injection is retried at short intervals.
 */
const WATCH_CLOSELY: ReadonlySet<string> = new Set(['crashServer']);
const WATCH_EVERY_MS = 3;
const WATCH_FOR_MS = 5_000;

/** Injects the plan's faults, and repairs each after its duration. Faults can overlap. */
export class Faults {
  private readonly repairs = new Set<() => void>();
  private stopped = false;

  constructor(private readonly modules: FaultModules) {}

  start(): void {
    const { clock, plan } = this.modules;
    for (const injection of plan.injections) {
      // A fault that can't be injected yet, for example because there is no leader, is retried for a while.
      const retryForMs = WATCH_CLOSELY.has(injection.kind) ? WATCH_FOR_MS : Math.max(500, injection.durationMs);
      const lastTryMs = injection.atMs + retryForMs;
      clock.after(injection.atMs, () => this.tryToInject(injection, new SeededRandom(injection.salt), lastTryMs));
    }
  }

  /** Stops injecting faults, and repairs all active ones. */
  heal(): void {
    this.stopped = true;
    this.repairAll();
  }

  private repairAll(): void {
    for (const repair of [...this.repairs]) repair();
  }

  private tryToInject(injection: Injection, random: SeededRandom, lastTryMs: number): void {
    const { clock } = this.modules;
    if (this.stopped || this.inject(injection, random) || clock.nowMs >= lastTryMs) return;
    const waitMs = WATCH_CLOSELY.has(injection.kind) ? WATCH_EVERY_MS : TRY_AGAIN_AFTER_MS;
    clock.after(waitMs, () => this.tryToInject(injection, random, lastTryMs));
  }

  private inject({ kind, durationMs, node }: Injection, random: SeededRandom): boolean {
    const { lineage, counts, clock } = this.modules;
    const { checker, durability, operator, fleet } = lineage.present;
    const { hosts } = fleet;
    const named = hosts.find(({ nodeId }) => nodeId === node);
    const notice = (lost: SimulatedHost, others: readonly SimulatedHost[]): void => this.notice(lost, others, random);
    const group = { hosts, checker, durability, operator };
    const endFaults = (): void => this.repairAll();
    const repair = FAULTS[kind as InjectedKind]({
      ...this.modules,
      ...group,
      random,
      named,
      durationMs,
      notice,
      endFaults,
    });
    if (repair === undefined) return false;
    counts.add(kind);
    const once = (): void => {
      if (this.repairs.delete(once)) repair();
    };
    this.repairs.add(once);
    clock.after(durationMs, once);
    return true;
  }

  private notice(lost: SimulatedHost, hosts: readonly SimulatedHost[], random: SeededRandom): void {
    const { clock, plan } = this.modules;
    for (const host of hosts) {
      if (host === lost || !random.chance(plan.noticedRate)) continue;
      clock.after(random.between(0.5, 15), () => host.input({ type: 'peerDisconnected', peer: lost.nodeId }));
    }
  }
}
