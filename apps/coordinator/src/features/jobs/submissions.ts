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

/** Submissions with more jobs than this are staged in slices. Smaller ones are a single command, which is faster. */
export const MAX_UNSTAGED_JOBS = 1_000;
/** The number of jobs in one slice. Applying a slice delays other commands by a few milliseconds. */
const SLICE_JOBS = 250;
/** How many submissions this coordinator stages concurrently. Further submissions wait. */
const MAX_STAGING = 2;
/**
 * The timeout for staging a submission. It is well below the time after which the state machine drops unclaimed slices.
 */
const STAGING_LIMIT_MS = 30_000;

/**
 * Writes submissions to the log: a small one as a single command, a large one in slices so that other commands can run
 * in between (ADR 0023).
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
    // Check permissions for all jobs up front. Each slice is checked again, but the slices before a refused one would
    // occupy staging space for a minute.
    for (const spec of submission.specs) checkSpec(call, spec);
    const release = await this.stagingLimiter.enter({ timers, atMostMs: this.remainingMs(endMs), signal: call.signal });
    if (release === undefined) throw overloaded();
    try {
      const reply = await this.stage(submission, call, endMs);
      // `stage` skips the slices if this replica knows the idempotency key. The key can still turn out to be expired
      // when the command is applied, because replicated time doesn't advance in an idle log. Then stage again.
      const wasKeyForgotten = reply.type === 'refused' && reply.refusal.code === 'stagedJobsLost';
      return wasKeyForgotten ? await this.stage(submission, call, endMs) : reply;
    } finally {
      release();
    }
  }

  /**
   * Proposes the slices, then the submission itself. With an idempotency key, staging continues after the first slice
   * even if the caller stops waiting. Clients retry after a second with the same key, so a slow submission would never
   * finish if each retry started over. Without a key, no retry could find the submission, so staging ends with the
   * call.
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
    // Propose slices one at a time: concurrent ones would be batched into a single log entry again. The first slice is
    // sent with the submission itself.
    for (let from = SLICE_JOBS; from < specs.length && !view.knowsKey(idempotencyKey); from += SLICE_JOBS) {
      const slice = specs.slice(from, from + SLICE_JOBS);
      expectReply(await this.propose({ type: 'stageJobs', stagingId, specs: slice }, call, untilMs), 'jobsStaged');
      await pacer.rest();
      untilMs = laterEndMs;
      if (clock.monotonicMs() >= untilMs || (!hasKey && call.cancelled)) throw overloaded();
    }
    return this.propose({ ...submission, specs: specs.slice(0, SLICE_JOBS), staged }, call, untilMs);
  }

  /** Waits until a staged job has been created, so that the caller never receives an id that it can't read yet. */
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
