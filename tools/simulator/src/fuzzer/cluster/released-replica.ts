import { decodeStateRecord, encodeStateRecord } from '@synod/contracts';
import { restoreJobsStateMachine } from '@synod/jobs';
import type { AppliedEntry, JobsOptions, JobsStateMachine, JobsView, Omission } from '@synod/jobs';
import { assertSame, withSortedRecalls } from '../checks/replicas.js';
import type { Release } from '../release.js';
import { jobsInState } from '../world.js';

export type GroupMembers = NonNullable<JobsView['members']>;

/**
 * A replica that runs the code of a release. It repeats what the `current` state machine has just done, and throws an
 * `InvariantViolation` if the result or the state hash differs.
 */
export class ReleasedReplica {
  private readonly machine: JobsStateMachine;

  constructor(
    private readonly release: Release,
    private readonly options: Partial<JobsOptions>,
    private readonly current: JobsStateMachine,
  ) {
    this.machine = release.createJobsStateMachine(options);
  }

  /** The release decodes the entry with its own codec, as a member does that has not been upgraded yet. */
  apply(entry: readonly Uint8Array[], applied: AppliedEntry): void {
    const commands = entry.map((bytes) => this.release.contracts.decodeCommand(bytes));
    this.compareEntries(this.machine.apply(applied.slot, commands), applied);
  }

  applyMembers(members: GroupMembers, applied: AppliedEntry): void {
    this.compareEntries(this.machine.applyMembers(applied.slot, members), applied);
  }

  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void {
    this.machine.beginNewGroup(base, restoredAtMs, omission);
    this.compareStates();
  }

  /** Throws unless each version can restore the other's checkpoint, as it must while a cluster has members of both. */
  exchangeCheckpoints(restarted: JobsStateMachine): void {
    const { machine, options, release } = this;
    const { contracts } = release;
    const fromRelease = Array.from(machine.records(), (record) =>
      decodeStateRecord(contracts.encodeStateRecord(record)),
    );
    const toRelease = Array.from(restarted.records(), (record) =>
      contracts.decodeStateRecord(encodeStateRecord(record)),
    );
    restoreJobsStateMachine(options, machine.appliedSlot, fromRelease, machine.stateHash()).checkInvariants();
    release.restoreJobsStateMachine(options, machine.appliedSlot, toRelease, machine.stateHash()).checkInvariants();
  }

  private compareEntries(released: AppliedEntry, applied: AppliedEntry): void {
    assertSame(
      withSortedRecalls(released),
      withSortedRecalls(applied),
      'an entry has the same result as in the release',
    );
    this.compareStates();
  }

  private compareStates(): void {
    const { machine, current } = this;
    if (machine.stateHash() === current.stateHash()) return;
    // Two hashes don't show what differs, so the fault quotes a job or a record if it can.
    const invariant = 'the state has the same hash as in the release';
    assertSame(jobsInState(machine), jobsInState(current), invariant);
    assertSame([...machine.records()], [...current.records()], invariant);
    assertSame(machine.stateHash(), current.stateHash(), invariant);
  }
}
