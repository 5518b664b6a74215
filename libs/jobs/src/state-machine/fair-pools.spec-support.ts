import { auditEventOf } from '../features/access/audit-event.js';
import { aWorkflowWorker } from '../features/workflows/workflows.spec-support.js';
import type { Command, CommandEnvelope } from '../model/commands/commands.js';
import { FAIR_POOLS_LEVEL } from '../model/records/feature-levels.js';
import type { JobId, JobSpec } from '../model/records/jobs/job.js';
import type { Alert } from '../model/records/cluster/notification.js';
import type { JobsOptions } from '../model/records/options.js';
import { anEnd, aSpec, Driver } from '../testing/machine.spec-support.js';
import { restoreJobsStateMachine } from './state-machine.js';

export const LEVEL_BEFORE = FAIR_POOLS_LEVEL - 1;

export function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** Drives a state machine with one worker, w1, and fills its pools. */
export class PoolDriver extends Driver {
  constructor(options: Partial<JobsOptions> = {}, level?: number) {
    super(options);
    this.raiseLevel(level);
    this.open(aWorkflowWorker('w1'));
  }

  /** Applies commands in one entry. */
  commands(commands: readonly Command[]): void {
    this.apply(...this.envelopesOf(commands));
  }

  /** Applies commands in one entry, and expects a replica that was restored before it to do the same. */
  alsoRestored(commands: readonly Command[]): void {
    const { machine, options } = this;
    const records = [...machine.records()].reverse();
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, records, machine.stateHash());
    const envelopes = this.envelopesOf(commands);
    const { slot, retired } = this.apply(...envelopes);
    expect(restored.apply(slot, envelopes).retired).toEqual(retired);
    expect(restored.stateHash()).toBe(machine.stateHash());
  }

  fail(queue: string): JobId {
    const jobId = this.submitOne({ queue });
    this.finish('w1', this.assign(jobId, 'w1'), anEnd('failed'));
    return jobId;
  }

  /** Submits jobs, and lets all of them expire in one entry. */
  expire(count: number, spec: Partial<JobSpec>): readonly JobId[] {
    const jobIds = this.submit(...times(count, () => aSpec({ ...spec, expiresAtMs: this.nowMs + 1 })));
    this.nowMs += 1;
    this.alsoRestored(times(3, () => ({ type: 'advanceTime' })));
    return jobIds;
  }

  notify(name: string, on: readonly Alert[], to: readonly string[]): void {
    const notification = { to, on, queue: '', schedule: '', labels: {} };
    this.command({ type: 'setNotification', name, notification, keepsKey: true });
  }

  /** Commands that the audit log doesn't record come from workers and coordinators, and have no caller. */
  private envelopesOf(commands: readonly Command[]): CommandEnvelope[] {
    const caller = { address: 'here', tokenId: '', trusted: false };
    return commands.map((body) => this.envelope(body, auditEventOf(body) === undefined ? {} : { caller }));
  }
}
