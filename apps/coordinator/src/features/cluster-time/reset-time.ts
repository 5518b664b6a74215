import { DEFAULT_REPLICA_OPTIONS } from '@synod/consensus';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import type { WireResetTimeResponseInput } from '@synod/wire';
import { expectReply } from '../../api/rpc-context.js';
import type { StampClock } from '../../kernel/leadership/stamp-clock.js';

export interface ResetTimeModules {
  readonly view: Pick<JobsView, 'timeMs'>;
  readonly stampClock: Pick<StampClock, 'wallMs' | 'setTo'>;
  /** Resolves with the time that a majority of the hosts' clocks shows, or with undefined if no majority agrees. */
  readonly survey: () => Promise<number | undefined>;
  /** Rejects unless this coordinator leads. */
  readonly confirmLeadership: () => Promise<unknown>;
  /** Proposes a command at most once, because another leader would give it another timestamp. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * On the leader: sets cluster time to the members' clocks. The leader's timestamps change first. Every command with an
 * old timestamp is therefore in the log before the reset, and can't undo it.
 */
export async function resetTime(modules: ResetTimeModules): Promise<WireResetTimeResponseInput> {
  const { view, stampClock } = modules;
  await modules.confirmLeadership();
  const timeMs = await modules.survey();
  if (timeMs === undefined) throw clocksDisagree();
  const previousTimeMs = Math.max(stampClock.wallMs(), view.timeMs);
  if (Math.abs(timeMs - previousTimeMs) > DEFAULT_REPLICA_OPTIONS.maxClockSkewMs) stampClock.setTo(timeMs);
  const schedules = await record(modules);
  return { previousTimeMs: String(previousTimeMs), timeMs: String(timeMs), schedules };
}

/** Puts the new time into the log, and resolves with the number of schedules that were restarted. */
async function record({ view, stampClock, propose }: ResetTimeModules): Promise<number> {
  try {
    return expectReply(await propose({ type: 'resetTime' }), 'timeReset').schedules;
  } catch (error) {
    // Cluster time would stand still while the timestamps are behind it.
    if (view.timeMs > stampClock.wallMs()) stampClock.setTo(view.timeMs);
    throw error;
  }
}

function clocksDisagree(): Error {
  return apiError(
    'CLOCKS_DISAGREE',
    'No majority of the coordinators agrees on the time: correct their clocks, or start the coordinators that are down. `synod cluster status` shows them.',
  );
}
