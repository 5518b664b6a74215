import { assert } from '@synod/base';
import { decodeStateRecord, encodeStateRecord } from '@synod/contracts';
import type { EncodedRecord } from '@synod/contracts';
import { createJobsStateMachine, restoreJobsStateMachine, StateCheck } from '@synod/jobs';
import type { CheckedJobsStateMachine, JobsOptions, Omission } from '@synod/jobs';

/** A second replica, which writes its changes to a checkpoint and restarts from it. */
export class Twin {
  machine: CheckedJobsStateMachine;
  private readonly checkpoint = new Map<string, EncodedRecord>();

  constructor(private readonly options: Partial<JobsOptions>) {
    this.machine = createJobsStateMachine(options);
  }

  writeCheckpoint(): void {
    for (const { key, value } of this.machine.takeChanges()) {
      if (value !== undefined) this.checkpoint.set(key, encodeStateRecord({ key, value }));
      else assert(this.checkpoint.delete(key), 'a record that leaves the checkpoint was in it', () => key);
    }
  }

  restart(): void {
    this.writeCheckpoint();
    const { appliedSlot } = this.machine;
    const stateHash = this.machine.stateHash();
    const records = [...this.checkpoint.values()]
      .sort((left, right) => (left.key < right.key ? -1 : 1))
      .map(decodeStateRecord);
    // A backup's check must accept every checkpoint that can be restored.
    const check = new StateCheck(appliedSlot);
    for (const record of records) check.add(record);
    check.finish(stateHash);
    this.machine = restoreJobsStateMachine(this.options, appliedSlot, records, stateHash);
    this.machine.checkInvariants();
  }

  /** A restore or a recovery replaces the whole checkpoint. */
  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void {
    this.machine.beginNewGroup(base, restoredAtMs, omission);
    this.machine.takeChanges();
    this.checkpoint.clear();
    for (const record of this.machine.records()) this.checkpoint.set(record.key, encodeStateRecord(record));
  }
}
