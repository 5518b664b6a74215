import { randomUUID } from 'node:crypto';
import type { Clock, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import { SpecsHasher, STAGING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobSpec, JobsView, SpecsHash, SubmitJobs } from '@synod/jobs';
import { ConcurrencyLimiter } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkSpec } from '../../api/access/caller.js';
import { overloaded } from '../../kernel/commands/command-gateway.js';
import type { JobChanges } from '../../kernel/state/job-changes.js';
import type { Pacer, Pacing } from '../../kernel/pacing.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface SubmissionsModules extends Pick<RpcContext, 'propose'> {
  readonly view: Pick<JobsView, 'featureLevel' | 'knowsKey' | 'isStillStaged'>;
  readonly jobChanges: Pick<JobChanges, 'next'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly pacing: Pick<Pacing, 'begin'>;
}

export type Submitted = Extract<CommandReply, { readonly type: 'jobsSubmitted' }>;

/**
 * A submission with more jobs than this is staged: written to the log in several batches, and then submitted by a final
 * command. A smaller submission is a single command, which is faster.
 */
export const MAX_UNSTAGED_JOBS = 1_000;
/**
 * How many jobs of a large submission go into one log command. Applying such a command delays other commands by a few
 * milliseconds.
 */
const SLICE_JOBS = 250;
/** How many large submissions this coordinator writes to the log in batches at the same time. Further ones wait. */
const MAX_STAGING = 2;
/**
 * The timeout for writing all batches of a large submission to the log. It is well below the time after which the state
 * machine discards the batches of an unfinished submission.
 */
const STAGING_LIMIT_MS = 30_000;

/**
 * Writes submissions to the log. A small submission is a single command. A large one is split into batches, so that
 * other commands can run between them (ADR 0023).
 */
export class Submissions {
  private readonly stagingLimiter = new ConcurrencyLimiter(MAX_STAGING);

  constructor(private readonly modules: SubmissionsModules) {}

  /** Resolves once all the jobs are in this replica's state. Rejects if `propose` fails or the command is refused. */
  async submit(submission: SubmitJobs, call: CallContext): Promise<Submitted> {
    const { view, clock } = this.modules;
    const endMs = clock.monotonicMs() + leaderWaitMs(call.remainingMs);
    const isStaged = submission.specs.length > MAX_UNSTAGED_JOBS && view.featureLevel >= STAGING_LEVEL;
    const reply = await (isStaged ? this.stageInTurn(submission, call, endMs) : this.propose(submission, call, endMs));
    const submitted = expectReply(reply, 'jobsSubmitted');
    const lastJobId = submitted.jobIds.at(-1);
    if (lastJobId !== undefined && view.isStillStaged(lastJobId)) await this.untilCreated(lastJobId, call, endMs);
    return submitted;
  }

  private async stageInTurn(submission: SubmitJobs, call: CallContext, endMs: number): Promise<CommandReply> {
    const { timers } = this.modules;
    // Check permissions for all jobs before writing any batch. Each batch is checked again, but if one were refused,
    // the earlier batches would take up space in the state for a minute.
    for (const spec of submission.specs) checkSpec(call, spec);
    const release = await this.stagingLimiter.enter({ timers, atMostMs: this.remainingMs(endMs), signal: call.signal });
    if (release === undefined) throw overloaded();
    try {
      const reply = await this.stage(submission, call, endMs);
      // If this replica knows the idempotency key, the submission looks like a duplicate, so its batches of jobs are
      // not written. But the key may turn out to have expired when the final command is applied, because replicated
      // time doesn't advance while the log is idle. The jobs are then missing, so write the submission again.
      const wasKeyForgotten = reply.type === 'refused' && reply.refusal.code === 'stagedJobsLost';
      return wasKeyForgotten ? await this.stage(submission, call, endMs) : reply;
    } finally {
      release();
    }
  }

  /**
   * Writes a large submission to the log: first its jobs in batches, then the final command that submits them.
   *
   * With an idempotency key, writing continues once a batch is in the log, even if the caller stops waiting. Clients
   * retry after a second with the same key, so a slow submission would never finish if each retry started over. Without
   * a key, no retry could find the submission, so writing stops when the call ends.
   */
  private async stage(submission: SubmitJobs, call: CallContext, endMs: number): Promise<CommandReply> {
    const { view, clock, pacing } = this.modules;
    const { specs, idempotencyKey } = submission;
    const hasKey = idempotencyKey !== '';
    const pacer = pacing.begin();
    const stagingId = randomUUID();
    const staged = { stagingId, jobCount: specs.length - SLICE_JOBS, ...(await hashInSlices(specs, pacer)) };
    const laterEndMs = hasKey ? clock.monotonicMs() + STAGING_LIMIT_MS : endMs;
    let untilMs = endMs;
    // Propose the batches one at a time, because concurrent proposals would be merged into one large log entry. The
    // first batch is skipped here: it is sent with the final command.
    for (let from = SLICE_JOBS; from < specs.length && !view.knowsKey(idempotencyKey); from += SLICE_JOBS) {
      const slice = specs.slice(from, from + SLICE_JOBS);
      expectReply(await this.propose({ type: 'stageJobs', stagingId, specs: slice }, call, untilMs), 'jobsStaged');
      await pacer.rest();
      untilMs = laterEndMs;
      if (clock.monotonicMs() >= untilMs || (!hasKey && call.cancelled)) throw overloaded();
    }
    return this.propose({ ...submission, specs: specs.slice(0, SLICE_JOBS), staged }, call, untilMs);
  }

  /**
   * Waits until a job of a large submission exists in the state. Such jobs are created gradually, and the caller must
   * never receive an id that it can't look up yet.
   */
  private async untilCreated(jobId: JobId, call: CallContext, endMs: number): Promise<void> {
    const { view, clock, jobChanges } = this.modules;
    while (view.isStillStaged(jobId)) {
      if (call.cancelled || clock.monotonicMs() >= endMs) throw new RequestRefusedError({ code: 'outcomeUnknown' });
      await jobChanges.next(jobId, call.signal, this.remainingMs(endMs));
    }
  }

  private propose(command: Command, call: CallContext, endMs: number): Promise<CommandReply> {
    return this.modules.propose(command, { sheddable: true, timeoutMs: this.remainingMs(endMs) }, call);
  }

  private remainingMs(endMs: number): number {
    return Math.max(1, Math.ceil(endMs - this.modules.clock.monotonicMs()));
  }
}

async function hashInSlices(specs: readonly JobSpec[], pacer: Pacer): Promise<SpecsHash> {
  const hasher = new SpecsHasher();
  for (const [index, spec] of specs.entries()) {
    if (index % MAX_UNSTAGED_JOBS === 0) await pacer.rest();
    hasher.add(spec);
  }
  return hasher.finish();
}
