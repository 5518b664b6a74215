import type { CancelTimer, Timers } from '@synod/base';
import { NO_REFUSED_DELIVERIES, withRefusedDeliveries } from '@synod/jobs';
import type { Command, CommandReply, JobsView, RefusedDeliveries, RefusedDelivery } from '@synod/jobs';
import type { ProposeOptions } from '../../kernel/commands/gateway-options.js';
import { PerSchedule } from './per-schedule.js';

export interface RecorderModules {
  readonly view: Pick<JobsView, 'schedule'>;
  readonly propose: (command: Command, options: ProposeOptions) => Promise<CommandReply>;
  readonly timers: Pick<Timers, 'after'>;
}

interface Batches {
  /** The batch that is being proposed. It never changes, so the state machine recognizes it if it is sent again. */
  sending?: RefusedDeliveries | undefined;
  /** The refusals that have not been proposed yet. They become the next batch. */
  waiting?: RefusedDeliveries | undefined;
}

/** The pause between two rounds of proposals. It limits how many log entries a flood of refusals causes. */
export const RECORD_INTERVAL_MS = 1_000;
/** How long a proposal waits for a leader. Shutdown may have to wait for it. */
const PROPOSAL_TIMEOUT_MS = 1_000;

/**
 * Writes the verified deliveries that this coordinator has refused to the log, in batches. They wait in memory while
 * the cluster has no leader.
 */
export class RefusalRecorder {
  private readonly batches: PerSchedule<Batches>;
  /** The current round of proposals. It stays set during the pause after the round. */
  private round: Promise<unknown> | undefined;
  private cancelPause: CancelTimer | undefined;
  private isStopped = false;

  constructor(private readonly modules: RecorderModules) {
    this.batches = new PerSchedule(modules.view);
  }

  add(scheduleId: string, delivery: RefusedDelivery): void {
    const batches = this.batches.get(scheduleId) ?? {};
    const added = { deliveries: [delivery], dropped: 0 };
    batches.waiting = withRefusedDeliveries(batches.waiting ?? NO_REFUSED_DELIVERIES, added);
    this.batches.set(scheduleId, batches);
    this.startRound();
  }

  /** Returns the batches that may not be in the log yet. */
  unrecorded(scheduleId: string): RefusedDeliveries[] {
    const { sending, waiting } = this.batches.get(scheduleId) ?? {};
    return [sending, waiting].filter((batch) => batch !== undefined);
  }

  /** Stops, after a last try to record what is left. */
  async drain(): Promise<void> {
    this.stop();
    await this.round;
    await this.recordAll();
  }

  stop(): void {
    this.isStopped = true;
    this.cancelPause?.();
  }

  private startRound(): void {
    if (this.round !== undefined || this.isStopped || this.batches.scheduleIds.length === 0) return;
    this.round = this.recordAll().then(() => this.pause());
  }

  private pause(): void {
    if (this.isStopped) return;
    this.cancelPause = this.modules.timers.after(RECORD_INTERVAL_MS, () => {
      this.round = undefined;
      this.startRound();
    });
  }

  /** A batch whose proposal fails stays for the next round. */
  private recordAll(): Promise<unknown> {
    return Promise.allSettled(this.batches.scheduleIds.map((scheduleId) => this.record(scheduleId)));
  }

  private async record(scheduleId: string): Promise<void> {
    const { propose } = this.modules;
    const batches = this.batches.get(scheduleId);
    const batch = batches?.sending ?? batches?.waiting;
    if (batches === undefined || batch === undefined) return;
    const command: Command = { type: 'recordRefusedDeliveries', scheduleId, batch };
    if (batch === batches.waiting) batches.waiting = undefined;
    batches.sending = batch;
    const reply = await propose(command, { sheddable: true, timeoutMs: PROPOSAL_TIMEOUT_MS });
    if (reply.type === 'refused') return;
    batches.sending = undefined;
    if (this.unrecorded(scheduleId).length === 0) this.batches.delete(scheduleId);
  }
}
