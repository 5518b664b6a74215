import { randomUUID } from 'node:crypto';
import type { Clock, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import { hasTraceContext, aliasedSpecsOf, hasUniqueKey, SpecsHasher, withoutTraceContext } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobSpec, JobsView, SpecsHash, SubmitJobs, WriteTry } from '@synod/jobs';
import { ConcurrencyLimiter, invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkSpec } from '../../api/access/caller.js';
import { overloaded } from '../../kernel/commands/command-gateway.js';
import type { MemoryCheck } from '../../kernel/memory/memory-check.js';
import type { JobChanges } from '../../kernel/state/job-changes.js';
import type { Pacer, Pacing } from '../../kernel/pacing.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface SubmissionsModules extends Pick<RpcContext, 'propose'> {
  readonly view: Pick<JobsView, 'knowsKey' | 'isStillStaged'>;
  readonly memoryCheck: Pick<MemoryCheck, 'check'>;
  readonly jobChanges: Pick<JobChanges, 'next'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly pacing: Pick<Pacing, 'begin'>;
}

export type Submitted = Extract<CommandReply, { readonly type: 'jobsSubmitted' }>;

/**
 * The most jobs that are submitted as a single log command, which is the fastest way. A larger submission is "staged":
 * its jobs are written to the log in several batches, and one more command then submits them all.
 */
export const MAX_UNSTAGED_JOBS = 1_000;
/**
 * The number of jobs in each batch when a large submission is written to the log in batches. Applying a batch of this
 * size delays other commands by only a few milliseconds.
 */
const SLICE_JOBS = 250;
/** The most large submissions that this coordinator writes to the log concurrently. Additional submissions wait. */
const MAX_STAGING = 2;
/**
 * The timeout for writing all batches of a large submission to the log. The state machine discards the batches of a
 * submission that stays incomplete for a minute, so this timeout must be well below a minute.
 */
const STAGING_LIMIT_MS = 30_000;

/**
 * Writes submissions to the log. A small submission is a single command. A large one is split into batches, so that
 * other commands can run between them (ADR 0023).
 */
export class Submissions {
  private readonly stagingLimiter = new ConcurrencyLimiter(MAX_STAGING);

  /** The fuzzer passes small `sizes`, so that a few jobs are enough to be staged. */
  constructor(
    private readonly modules: SubmissionsModules,
    private readonly sizes = { maxUnstagedJobs: MAX_UNSTAGED_JOBS, sliceJobs: SLICE_JOBS },
  ) {}

  /**
   * Submits the jobs, and resolves once they all exist in this coordinator's state. Rejects if the command can't be
   * written to the log, or is refused.
   */
  async submit(
    submission: SubmitJobs,
    call: CallContext,
    remainingMs = call.remainingMs,
    write?: WriteTry,
  ): Promise<Submitted> {
    const { view, clock } = this.modules;
    const endMs = clock.monotonicMs() + leaderWaitMs(remainingMs);
    const isStaged = submission.specs.length > this.sizes.maxUnstagedJobs;
    if (isStaged) refuseUniqueKeys(submission.specs);
    const reply = await (isStaged
      ? this.stageInTurn(submission, call, endMs, write)
      : this.propose(submission, call, endMs, write));
    const submitted = expectReply(reply, 'jobsSubmitted');
    const lastJobId = submitted.jobIds.at(-1);
    if (lastJobId !== undefined && view.isStillStaged(lastJobId)) await this.untilCreated(lastJobId, call, endMs);
    return submitted;
  }

  private async stageInTurn(
    submission: SubmitJobs,
    call: CallContext,
    endMs: number,
    write?: WriteTry,
  ): Promise<CommandReply> {
    const { timers, memoryCheck } = this.modules;
    // Check the caller's permissions for all jobs up front. A large submission is written to the log in batches. If
    // only a later batch were refused, the earlier batches would waste space until they expire a minute later.
    for (const spec of submission.specs) checkSpec(call, spec);
    const release = await this.stagingLimiter.enter({ timers, atMostMs: this.remainingMs(endMs), signal: call.signal });
    if (release === undefined) throw overloaded();
    try {
      const refusal = await memoryCheck.check(submission, this.remainingMs(endMs));
      if (refusal !== undefined) return { type: 'refused', refusal };
      const reply = await this.stage(submission, call, endMs, write);
      // Try once more if the submission was refused with `stagedJobsLost`, which means that its batches of jobs are
      // missing. This can happen when the idempotency key was already known. `stage` then expects a duplicate and
      // doesn't write the batches. If the key expires just before the submit command is applied, that command needs the
      // batches after all.
      const wasKeyForgotten = reply.type === 'refused' && reply.refusal.code === 'stagedJobsLost';
      return wasKeyForgotten ? await this.stage(submission, call, endMs, write) : reply;
    } finally {
      release();
    }
  }

  /**
   * Writes a large submission to the log: first its jobs in batches, then one `submitJobs` command that submits them
   * all.
   *
   * Without an idempotency key, writing stops when the call ends.
   *
   * With a key, the client times out after a second and retries with the same key. If each timeout stopped the writing,
   * a slow submission would never finish. So once the first batch is in the log, writing continues even after the call
   * has ended.
   */
  private async stage(
    submission: SubmitJobs,
    call: CallContext,
    endMs: number,
    write?: WriteTry,
  ): Promise<CommandReply> {
    const { view, clock, pacing } = this.modules;
    const { specs, idempotencyKey } = submission;
    const { sliceJobs } = this.sizes;
    const hasKey = idempotencyKey !== '';
    const pacer = pacing.begin();
    const stagingId = randomUUID();
    const staged = { stagingId, jobCount: specs.length - sliceJobs, ...(await hashInSlices(specs, pacer)) };
    const isTraced = specs.some(hasTraceContext);
    const untraced = isTraced && { untracedHash: await hashInSlices(specs, pacer, withoutTraceContext) };
    const laterEndMs = hasKey ? clock.monotonicMs() + STAGING_LIMIT_MS : endMs;
    let untilMs = endMs;
    // Write the batches of jobs to the log one at a time. Concurrent writes would be merged into one large log entry.
    // Skip the first batch here, because it is sent with the submit command after the loop.
    for (let from = sliceJobs; from < specs.length && !view.knowsKey(idempotencyKey); from += sliceJobs) {
      const slice = specs.slice(from, from + sliceJobs);
      expectReply(await this.propose({ type: 'stageJobs', stagingId, specs: slice }, call, untilMs), 'jobsStaged');
      await pacer.rest();
      untilMs = laterEndMs;
      if (clock.monotonicMs() >= untilMs || (!hasKey && call.cancelled)) throw overloaded();
    }
    return this.propose({ ...submission, specs: specs.slice(0, sliceJobs), staged, ...untraced }, call, untilMs, write);
  }

  /**
   * Waits until the given job of a large submission has been created. The state machine creates the jobs of a large
   * submission gradually. Without this wait, the caller could receive a job id that it can't look up yet.
   */
  private async untilCreated(jobId: JobId, call: CallContext, endMs: number): Promise<void> {
    const { view, clock, jobChanges } = this.modules;
    while (view.isStillStaged(jobId)) {
      if (call.cancelled || clock.monotonicMs() >= endMs) throw new RequestRefusedError({ code: 'outcomeUnknown' });
      await jobChanges.next(jobId, call.signal, this.remainingMs(endMs));
    }
  }

  private propose(command: Command, call: CallContext, endMs: number, write?: WriteTry): Promise<CommandReply> {
    const options = { sheddable: true, timeoutMs: this.remainingMs(endMs), write, sender: call };
    return this.modules.propose(command, options, call);
  }

  private remainingMs(endMs: number): number {
    return Math.max(1, Math.ceil(endMs - this.modules.clock.monotonicMs()));
  }
}

/** Staged jobs get their ids before they are created, so they can't be merged with their duplicates (ADR 0035). */
function refuseUniqueKeys(specs: readonly JobSpec[]): void {
  const index = specs.findIndex((spec) => hasUniqueKey(spec) || aliasedSpecsOf(spec).length > 0);
  if (index === -1) return;
  const description = `is for submissions of at most ${MAX_UNSTAGED_JOBS} jobs, and this one has ${specs.length}: split it`;
  const field = hasUniqueKey(specs[index] as JobSpec) ? 'unique_key' : 'alias';
  throw invalidArgument([{ field: `specs[${index}].${field}`, description }]);
}

async function hashInSlices(
  specs: readonly JobSpec[],
  pacer: Pacer,
  prepare = (spec: JobSpec) => spec,
): Promise<SpecsHash> {
  const hasher = new SpecsHasher();
  for (const [index, spec] of specs.entries()) {
    if (index % MAX_UNSTAGED_JOBS === 0) await pacer.rest();
    hasher.add(prepare(spec));
  }
  return hasher.finish();
}
