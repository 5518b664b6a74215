import type { Logger } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { LostFindings, WorkerLiveness } from './worker-liveness.js';

export interface LostDeclarerModules {
  readonly liveness: WorkerLiveness;
  readonly view: JobsView;
  readonly logger: Logger;
  /**
   * Checks that this node is still the leader, by asking a quorum after this call was made. Rejects if it is not the
   * leader.
   */
  readonly confirm: () => Promise<unknown>;
  /**
   * Proposes a command under this node's current leadership only. The command is never resent, and never forwarded to
   * another leader.
   */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * The most attempts that one check names. A log entry loses no more than its budget allows, so naming more would only
 * fill the log. The next check names the rest, unless closing their worker has taken care of them.
 */
const MAX_ATTEMPTS_PER_CHECK = 1_000;
/** The most commands that one check for lost workers proposes. Any remaining losses are declared by the next check. */
const MAX_COMMANDS = 500;

/**
 * Declares attempts and workers lost when their heartbeats have been missing for too long.
 *
 * A lost attempt may run elsewhere only if its worker's lease has expired. Any leader extends that lease by
 * acknowledging a heartbeat. This node may have been replaced as leader without knowing it, and the new leader may be
 * acknowledging the worker's heartbeats (pitfall P8 in docs/internals/mutants.md). So when a worker is silent, this
 * node first has a quorum confirm that it still leads. It then checks that the worker is still silent. At that point
 * the lease has certainly expired, and a later acknowledgement can't revive it.
 *
 * The worker may later come back and get new assignments, which an old declaration must not affect. A declaration is
 * therefore never proposed twice, and never forwarded to another leader.
 */
export class LostDeclarer {
  private busy = false;

  constructor(private readonly modules: LostDeclarerModules) {}

  /**
   * Finds attempts and workers whose heartbeats have been missing for too long, and proposes commands that mark them as
   * lost. Does nothing while the commands of an earlier call are still pending.
   */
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
      // Proposing failed because this node no longer leads or its log is full. No retry is needed here: the next check,
      // on whichever node leads, finds the same lost attempts.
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
  if (attempts.length > 0) {
    commands.push({
      type: 'loseAttempts',
      attempts: attempts.slice(0, MAX_ATTEMPTS_PER_CHECK),
      reason: 'the worker was not heard for lostAfter',
    });
  }
  for (const { workerId, incarnation } of workers) {
    commands.push({ type: 'closeWorker', workerId, incarnation, cause: 'lost' });
  }
  return commands.slice(0, MAX_COMMANDS);
}
