import type { AttemptRef, Command, CommandEnvelope } from '../../model/commands/commands.js';
import type { CommandReply } from '../../model/commands/replies.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import type { SetValueStore, Uploader } from '../../model/records/values/value-store.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { anEnd, aSpec, aWorker } from '../../testing/machine.spec-support.js';
import { featureLabels } from '../placement/worker-features.js';
import { WorkflowDriver } from '../../features/workflows/workflows.spec-support.js';

export const KEEP_MS = 600_000;
export const BY_ATTEMPT: Uploader = { queue: 'default' };

export function aValue(number: number, sizeBytes = 1_000_000): ValueRef {
  return { sha256: number.toString(16).padStart(64, '0'), sizeBytes };
}

export function aHandlerJob(payloadRef?: ValueRef, changes: Partial<JobSpec> = {}): JobSpec {
  return aSpec({
    task: { kind: 'handler', handler: 'work', payload: '', ...(payloadRef && { payloadRef }) },
    ...changes,
  });
}

export function aStoredStep(name: string, valueRef: ValueRef) {
  return { kind: 'step', name, durationMs: 0, value: '', valueRef, isCaught: false } as const;
}

/** A cluster with a value store, and a worker w1 that can run every job. Each entry is repeated on a restored replica. */
export class ValueDriver extends WorkflowDriver {
  /** The objects that the log entries have dropped. */
  declare dropped: string[];

  constructor(options: Partial<JobsOptions> = {}) {
    super(options);
    const labels = { [CHILD_JOBS_LABEL]: '', ...featureLabels(['journals', 'journalsV2', 'values', 'storedMessages']) };
    this.open(aWorker('w1', { incarnation: 2, runsHttp: true, handlers: ['work'], labels }));
    this.setStore();
  }

  override apply(...envelopes: readonly CommandEnvelope[]): ReturnType<WorkflowDriver['apply']> {
    const applied = super.apply(...envelopes);
    (this.dropped ??= []).push(...(applied.droppedObjects ?? []));
    return applied;
  }

  setStore(changes: Partial<SetValueStore> = {}): void {
    const settings = { marker: 'm', available: true, budgetBytes: 2 ** 30, keepForMs: KEEP_MS, folder: 'a' };
    this.command({ type: 'setValueStore', ...settings, ...changes });
  }

  commandOf(tokenId: string | undefined, body: Command): CommandReply {
    const caller = tokenId === undefined ? {} : { caller: { address: '', tokenId, trusted: false } };
    return this.apply(this.envelope(body, caller)).replies[0] as CommandReply;
  }

  /** Begins an upload, and returns the name of its object. */
  begin(sizeBytes = 1_000_000): string {
    const reply = this.command({ type: 'beginValueUpload', sizeBytes });
    if (reply.type !== 'valueUploadBegun') throw new Error(JSON.stringify(reply));
    return reply.object;
  }

  upload(value: ValueRef, uploader: Uploader = { tokenId: undefined }): ValueRef {
    const commit = { type: 'commitValue', object: this.begin(value.sizeBytes), sha256: value.sha256 } as const;
    if ('queue' in uploader) this.command({ ...commit, queue: uploader.queue });
    else this.commandOf(uploader.tokenId, commit);
    return value;
  }

  has({ sha256 }: ValueRef): boolean {
    return this.machine.values.find(sha256) !== undefined;
  }

  /** Does what is due now, lets the retention pass, and drops all that is due then. */
  passRetention(): void {
    this.idleFor(KEEP_MS);
  }

  /** Lets time pass in a running cluster, whose leader advances the time whenever that is due. */
  idleFor(durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    for (let dueMs = this.machine.nextDueMs; dueMs !== undefined && dueMs <= untilMs; dueMs = this.machine.nextDueMs) {
      this.nowMs = Math.max(this.nowMs, dueMs);
      this.command({ type: 'advanceTime' });
    }
    this.nowMs = untilMs;
  }

  startJob(spec: JobSpec = aHandlerJob()): AttemptRef {
    return this.assign(this.submitOne(spec), 'w1');
  }

  /** Runs the job, which returns a value that its attempt has uploaded. */
  succeedWith(jobId: JobId, value: ValueRef): void {
    this.finish('w1', this.assign(jobId, 'w1'), anEnd('succeeded', { resultRef: this.upload(value, BY_ATTEMPT) }));
  }

  cancel(jobId: JobId): void {
    this.command({ type: 'cancelJob', jobId, reason: '' });
  }
}
