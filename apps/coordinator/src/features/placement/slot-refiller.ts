import { decodeCommand, encodeCommand, isJoined, mayBeReports } from '@synod/contracts';
import type { AttemptReport, CommandEnvelope, ReportAttempts } from '@synod/jobs';
import type { AmendedBatch } from '../../kernel/commands/leader-proposals.js';
import { isEncoded } from '../../kernel/commands/outgoing-command.js';
import type { OutgoingCommand } from '../../kernel/commands/outgoing-command.js';
import type { Component } from '../../kernel/components/component.js';
import type { PlannerLoop } from './planner-loop.js';
import type { PrefetchObserver } from './prefetch-observer.js';

export interface SlotRefillerModules {
  readonly plannerLoop: Pick<PlannerLoop, 'wantsRefills' | 'planRefill'>;
  readonly prefetch?: Pick<PrefetchObserver, 'reported'>;
  readonly component: Pick<Component, 'fail'>;
}

/** The largest command whose reports get a refill, which means decoding the command and encoding it again. */
const MAX_COMMAND_BYTES = 64 * 1024;

/** On the leader: adds the next assignments to the reports that free slots, so that they share a log entry (ADR 0069). */
export class SlotRefiller {
  /** The ends that were proposed but not yet applied or refused, by batch. */
  private readonly endsInFlight = new Set<readonly AttemptReport[]>();

  constructor(private readonly modules: SlotRefillerModules) {}

  amend(commands: readonly OutgoingCommand[]): AmendedBatch | undefined {
    try {
      return this.modules.plannerLoop.wantsRefills() ? this.refill(commands) : undefined;
    } catch (error) {
      this.modules.component.fail(error, 'could not refill the slots that reports have freed');
      return undefined;
    }
  }

  /** The batch's last command with an end carries the refill for all of them. */
  private refill(commands: readonly OutgoingCommand[]): AmendedBatch | undefined {
    const ends: AttemptReport[] = [];
    let last: { index: number; envelope: CommandEnvelope; body: ReportAttempts } | undefined;
    for (const [index, command] of commands.entries()) {
      if (!isEncoded(command) || command.length > MAX_COMMAND_BYTES) continue;
      if (isJoined(command) || !mayBeReports(command)) continue;
      const envelope = decodeCommand(command);
      const { body } = envelope;
      if (body.type !== 'reportAttempts' || !body.reports.some(freesSlot)) continue;
      ends.push(...body.reports.filter(freesSlot));
      // Otherwise these ends would deepen the prefetching only after the refill, which takes a log entry of its own.
      for (const report of body.reports) this.modules.prefetch?.reported(body.workerId, report);
      last = { index, envelope, body };
    }
    if (last === undefined) return undefined;

    const planned = this.modules.plannerLoop.planRefill([...this.endsInFlight, ends].flat());
    this.endsInFlight.add(ends);
    const settled = (): void => {
      this.endsInFlight.delete(ends);
      planned?.settle();
    };
    if (planned === undefined) return { commands, settled };
    const body = Object.assign({}, last.body, { refill: planned.refill });
    return { commands: commands.with(last.index, encodeCommand({ ...last.envelope, body })), settled };
  }
}

/** The job of a lost attempt is usually the next in line itself, so its slot is left to an ordinary plan. */
function freesSlot({ end }: AttemptReport): boolean {
  return end !== undefined && end.outcome !== 'lost';
}
