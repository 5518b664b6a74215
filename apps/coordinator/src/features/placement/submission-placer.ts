import { decodeCommand, encodeCommand, isJoined, mayBeSubmission } from '@synod/contracts';
import { parseJobId } from '@synod/jobs';
import type { AppliedEntry, CommandEnvelope, JobSpec, SubmitJobs } from '@synod/jobs';
import type { Planner } from '@synod/scheduling';
import type { AmendedBatch } from '../../kernel/commands/leader-proposals.js';
import { isEncoded } from '../../kernel/commands/outgoing-command.js';
import type { OutgoingCommand } from '../../kernel/commands/outgoing-command.js';
import type { Component } from '../../kernel/components/component.js';
import type { PlannerLoop } from './planner-loop.js';

export interface SubmissionPlacerModules {
  readonly plannerLoop: Pick<PlannerLoop, 'planSubmission'>;
  readonly planner: Pick<Planner, 'passTurn'>;
  readonly component: Pick<Component, 'fail'>;
}

/**
 * The largest command in a batch whose submission gets a worker. Placing a job may mean decoding its submission again,
 * and a larger submission usually has many jobs.
 */
export const MAX_COMMAND_BYTES = 16 * 1024;

interface LoneSubmission {
  /** The position in the batch. */
  readonly index: number;
  readonly envelope: CommandEnvelope;
  readonly body: SubmitJobs;
  readonly spec: JobSpec;
}

/**
 * On the leader: adds a worker to the submission of a lone job, so that one log entry both creates and assigns the job
 * (ADR 0069). The sender keeps the original command, and resends that to a new leader, which makes its own choice.
 */
export class SubmissionPlacer {
  private inFlight = 0;

  constructor(private readonly modules: SubmissionPlacerModules) {}

  /** Returns the batch with a worker for its job, or undefined if the planner has to assign the batch's jobs later. */
  amend(commands: readonly OutgoingCommand[]): AmendedBatch | undefined {
    try {
      const submission = findLoneSubmission(commands);
      return submission && this.place(commands, submission);
    } catch (error) {
      this.modules.component.fail(error, 'could not place a job on its submission');
      return undefined;
    }
  }

  /** Tells the planner which of the chosen workers did get their job. */
  applied({ slot, events }: Pick<AppliedEntry, 'slot' | 'events'>): void {
    if (this.inFlight === 0) return;
    for (const event of events) {
      if (event.type !== 'attemptAssigned' || parseJobId(event.jobId)?.slot !== slot) continue;
      this.modules.planner.passTurn(event.workerId);
    }
  }

  private place(
    commands: readonly OutgoingCommand[],
    { index, envelope, body, spec }: LoneSubmission,
  ): AmendedBatch | undefined {
    const planned = this.modules.plannerLoop.planSubmission(spec);
    if (planned === undefined) return undefined;
    const { workerId, workerIncarnation, choice, prefetch } = planned.assignment;
    const proposedWorker = { workerId, workerIncarnation, ...(choice && { choice }), ...(prefetch && { prefetch }) };
    const amended = encodeCommand({ ...envelope, body: Object.assign({}, body, { proposedWorker }) });
    this.inFlight += 1;
    return {
      commands: commands.with(index, amended),
      settled: () => {
        this.inFlight -= 1;
        planned.settle();
      },
    };
  }
}

/** Returns the batch's submission if the batch submits exactly one job. */
function findLoneSubmission(commands: readonly OutgoingCommand[]): LoneSubmission | undefined {
  let index: number | undefined;
  for (const [at, command] of commands.entries()) {
    if (isEncoded(command)) {
      if (command.length > MAX_COMMAND_BYTES || isJoined(command)) return undefined;
      if (!mayBeSubmission(command)) continue;
    }
    if (index !== undefined) return undefined;
    index = at;
  }
  if (index === undefined) return undefined;
  const command = commands[index] as OutgoingCommand;
  const envelope = isEncoded(command) ? decodeCommand(command) : command;
  const { body } = envelope;
  if (body.type !== 'submitJobs' || body.specs.length !== 1 || body.staged !== undefined) return undefined;
  return { index, envelope, body, spec: body.specs[0] as JobSpec };
}
