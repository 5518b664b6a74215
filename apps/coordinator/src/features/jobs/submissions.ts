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
import { expectReply, patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface SubmissionsModules extends Pick<RpcContext, 'propose'> {
  readonly view: Pick<JobsView, 'featureLevel' | 'knowsKey' | 'isStillStaged'>;
  readonly jobChanges: Pick<JobChanges, 'next'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly pacing: Pick<Pacing, 'begin'>;
}

export type Submitted = Extract<CommandReply, { readonly type: 'jobsSubmitted' }>;

/** A submission of more jobs is staged. Up to here it is one command, which is quicker for its caller. */
export const MAX_UNSTAGED_JOBS = 1_000;
/** Jobs of one slice: others wait for a few milliseconds while it is applied. */
const SLICE_JOBS = 250;
/** Submissions that this coordinator stages at a time; further ones wait for their turn. */
const MAX_STAGING = 2;
/** Staging is given up after this time, well before the state drops slices that nobody has claimed. */
const STAGING_LIMIT_MS = 30_000;

/** Brings submissions into the log: small ones as one command, large ones in slices between which others get their turn (ADR 0023). */
export class Submissions {
  private readonly stagingLimiter = new ConcurrencyLimiter(MAX_STAGING);

  constructor(private readonly modules: SubmissionsModules) {}

  /** Resolves when all jobs are in the state of this replica. Rejects as `propose` does, or with the refusal. */
  async submit(submission: SubmitJobs, call: CallContext): Promise<Submitted> {
    const { view, clock } = this.modules;
    const endMs = clock.monotonicMs() + patienceMs(call.remainingMs);
    const isStaged = submission.specs.length > MAX_UNSTAGED_JOBS && view.featureLevel >= STAGING_LEVEL;
    const reply = await (isStaged ? this.stageInTurn(submission, call, endMs) : this.propose(submission, call, endMs));
    const submitted = expectReply(reply, 'jobsSubmitted');
    const lastJobId = submitted.jobIds.at(-1);
    if (lastJobId !== undefined && view.isStillStaged(lastJobId)) await this.untilCreated(lastJobId, call, endMs);
    return submitted;
  }

  private async stageInTurn(submission: SubmitJobs, call: CallContext, endMs: number): Promise<CommandReply> {
    const { timers } = this.modules;
    // Each slice is checked again. But the slices before a refused one would stay for a minute, and take the room of others.
    for (const spec of submission.specs) checkSpec(call, spec);
    const release = await this.stagingLimiter.enter({ timers, atMostMs: this.remainingMs(endMs), signal: call.signal });
    if (release === undefined) throw overloaded();
    try {
      const reply = await this.stage(submission, call, endMs);
      // Slices were left out for a key that this replica knew, and the entry found it expired: time stands still in an idle log.
      const wasKeyForgotten = reply.type === 'refused' && reply.refusal.code === 'stagedJobsLost';
      return wasKeyForgotten ? await this.stage(submission, call, endMs) : reply;
    } finally {
      release();
    }
  }

  /**
   * With a key, the slices go on after the first whether or not the caller still waits. Clients try again after a second, under the same key: if
   * each try began anew, a submission that takes longer would never get through. Without a key nobody could find it again, so it ends with its call.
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
    // One after the other: several at once would be gathered into one entry again. The first slice goes with the submission itself.
    for (let from = SLICE_JOBS; from < specs.length && !view.knowsKey(idempotencyKey); from += SLICE_JOBS) {
      const slice = specs.slice(from, from + SLICE_JOBS);
      expectReply(await this.propose({ type: 'stageJobs', stagingId, specs: slice }, call, untilMs), 'jobsStaged');
      await pacer.rest();
      untilMs = laterEndMs;
      if (clock.monotonicMs() >= untilMs || (!hasKey && call.cancelled)) throw overloaded();
    }
    return this.propose({ ...submission, specs: specs.slice(0, SLICE_JOBS), staged }, call, untilMs);
  }

  /** Ids are told only when their jobs can be read. */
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
