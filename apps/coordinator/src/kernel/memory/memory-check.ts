import type { Command, CommandRefusal, CommandReply, JobsView } from '@synod/jobs';
import type { ProposeOptions } from '../commands/gateway-options.js';
import type { ReadGate } from '../leadership/read-gate.js';
import type { VoterLimits } from './voter-limits.js';

export interface MemoryCheckModules {
  readonly view: Pick<JobsView, 'memory'>;
  readonly limits: Pick<VoterLimits, 'current'>;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly propose: (command: Command, options?: ProposeOptions) => Promise<CommandReply>;
}

/** How long a command without a timeout waits for a leader before it is refused. */
const DEFAULT_WAIT_MS = 5_000;

/**
 * Keeps commands out of the log that the voters have no memory for (ADR 0041). The state machine checks again,
 * which covers the commands in flight.
 */
export class MemoryCheck {
  constructor(private readonly modules: MemoryCheckModules) {}

  /** Proposes the command if it fits. Otherwise resolves with the refusal that the state machine would give. */
  propose(command: Command, options?: ProposeOptions): Promise<CommandReply> {
    const bytes = this.modules.view.memory.growthOf(command);
    if (bytes <= 0 || this.refusalOf(command, bytes) === undefined) return this.modules.propose(command, options);
    return this.proposeIfRoom(command, options);
  }

  /** Resolves with the reason why the command doesn't fit, or with undefined if it fits. */
  async check(command: Command, timeoutMs = DEFAULT_WAIT_MS): Promise<CommandRefusal | undefined> {
    if (this.refusalOf(command) === undefined) return undefined;
    await this.modules.reads.pass(timeoutMs);
    return this.refusalOf(command);
  }

  /**
   * Decides again after catching up with the leader. This replica may not have seen the jobs finish that make room, or
   * an earlier try with the same idempotency key.
   */
  private async proposeIfRoom(command: Command, options: ProposeOptions | undefined): Promise<CommandReply> {
    await this.modules.reads.pass(options?.timeoutMs ?? DEFAULT_WAIT_MS);
    const refusal = this.refusalOf(command);
    return refusal === undefined ? this.modules.propose(command, options) : { type: 'refused', refusal };
  }

  private refusalOf(command: Command, bytes = this.modules.view.memory.growthOf(command)): CommandRefusal | undefined {
    const { view, limits } = this.modules;
    return view.memory.refusalOf(command, bytes, limits.current);
  }
}
