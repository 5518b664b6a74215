import type { Logger } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { LostFindings, WorkerLiveness } from './worker-liveness.js';

export interface LostDeclarerModules {
  readonly liveness: WorkerLiveness;
  readonly view: JobsView;
  readonly logger: Logger;
  /**
   * Resolves once a quorum has confirmed this leader in a round that started after the call. Rejects if this node is
   * not the leader.
   */
  readonly confirm: () => Promise<unknown>;
  /** Proposes only under the current leadership. The command is never resent or forwarded to another leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** The most attempts in one command. Each takes about 100 bytes, and a log entry holds 4 MiB. */
const MAX_ATTEMPTS_PER_COMMAND = 5_000;
/** The most commands proposed in one check. The next check handles the rest. */
const MAX_COMMANDS = 500;

/**
 * Declares attempts and workers lost when their heartbeats have been missing for too long.
 *
 * Running a lost attempt elsewhere is safe only if its worker's lease has expired, that is, if no leader acknowledged a
 * later heartbeat. This leader received none, but it may have been deposed without knowing while its successor
 * acknowledged heartbeats (P8). So after detecting the silence, it has a quorum confirm its leadership, and then checks
 * that the worker is still silent. No other leader can have acknowledged a heartbeat before that confirmation, and any
 * later acknowledgement comes after the lease has expired, however late the declaration is applied.
 *
 * A worker may also come back in the meantime and get new assignments, which the old declaration must not affect. A
 * declaration is therefore never proposed twice or through another leader.
 */
export class LostDeclarer {
  private busy = false;

  constructor(private readonly modules: LostDeclarerModules) {}

  /** Declares any lost attempts and workers. Does nothing while a previous declaration is still in flight. */
  async check(stillLeading: () => boolean): Promise<void> {
    const { liveness, view, logger } = this.modules;
    if (this.busy || isEmpty(liveness.findLost(view))) return;
    this.busy = true;
    try {
      await this.modules.confirm();
      if (!stillLeading()) return;
      const found = liveness.findLost(view);
      if (isEmpty(found)) return;
      const { attempts, workers } = found;
      logger.warn(
        { attempts: attempts.length, workers: workers.length },
        'workers missed their heartbeats for too long: declaring their attempts lost',
      );
      await Promise.all(commandsFor(found).map((command) => this.modules.propose(command)));
    } catch (error) {
      // This node is no longer the leader, or its log is full. The leader's next check finds the same losses.
      logger.info({ error }, 'lost attempts were not declared');
    } finally {
      this.busy = false;
    }
  }
}

function isEmpty({ attempts, workers }: LostFindings): boolean {
  return attempts.length === 0 && workers.length === 0;
}

function commandsFor({ attempts, workers }: LostFindings): Command[] {
  const commands: Command[] = [];
  for (let from = 0; from < attempts.length; from += MAX_ATTEMPTS_PER_COMMAND) {
    commands.push({
      type: 'loseAttempts',
      attempts: attempts.slice(from, from + MAX_ATTEMPTS_PER_COMMAND),
      reason: 'the worker was not heard for lostAfter',
    });
  }
  for (const { workerId, incarnation } of workers) {
    commands.push({ type: 'closeWorker', workerId, incarnation, cause: 'lost' });
  }
  return commands.slice(0, MAX_COMMANDS);
}
