import type { AppliedEntry, JobsOptions, JobsStateMachine, Omission } from '@synod/jobs';
import { assertSame, withSortedRecalls } from '../checks/entry-checks.js';
import type { Release } from '../release.js';
import { jobsInState } from '../world.js';

/**
 * A replica that runs the code of a release. Each method repeats what the `current` state machine has just done, and
 * throws an `InvariantViolation` if the result or the state hash differs.
 */
export class ReleasedReplica {
  private readonly machine: JobsStateMachine;

  constructor(
    private readonly release: Release,
    options: Partial<JobsOptions>,
    private readonly current: JobsStateMachine,
  ) {
    this.machine = release.createJobsStateMachine(options);
  }

  /** The release decodes the entry with its own codec, as a member does that has not been upgraded yet. */
  apply(entry: readonly Uint8Array[], applied: AppliedEntry): void {
    const commands = entry.map((bytes) => this.release.contracts.decodeCommand(bytes));
    this.compareEntries(this.machine.apply(applied.slot, commands), applied);
  }

  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void {
    this.machine.beginNewGroup(base, restoredAtMs, omission);
    this.compareStates();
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
