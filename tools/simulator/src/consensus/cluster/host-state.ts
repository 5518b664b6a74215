import type { Entry, Input, MemberSet, NodeId, Slot, SlotEntry } from '@synod/consensus';
import { expectThat } from '../../common/violation.js';
import { SimulatedCheckpointStore } from './checkpoint-store.js';
import type { StoredCheckpoint } from './checkpoint-store.js';
import type { DurableLog } from './durable-log.js';
import type { HostModules } from './host-modules.js';
import type { SimulatedStateMachine } from './key-value.js';

/** The simulated process that owns a `HostState`. */
export interface StateOwner {
  readonly nodeId: NodeId;
  readonly log: DurableLog;
  input(input: Input): void;
  /** Runs `work` now, or on resume if the process is paused. Drops it if the process has stopped. */
  whenRunning(work: () => void): void;
}

/** A node's applied state: the state machine in memory, and its checkpoint on disk, which lags behind. */
export class HostState {
  readonly checkpoint: SimulatedCheckpointStore;
  /** True while this node is replacing its state with a snapshot. */
  isInstalling = false;
  private machine: SimulatedStateMachine;
  private applied: Slot = 0;
  private checkpointWasLost = false;

  constructor(
    private readonly owner: StateOwner,
    private readonly modules: HostModules,
  ) {
    const { clock, random, plan, createMachine, origin } = modules;
    this.checkpoint = new SimulatedCheckpointStore(clock, random.fork(), plan.image.maxFlushMs, origin.base);
    this.machine = createMachine();
  }

  get appliedSlot(): Slot {
    return this.applied;
  }

  get members(): MemberSet | undefined {
    return this.machine.members;
  }

  read(key: string): string {
    return this.machine.read(key);
  }

  /** Rebuilds the state at process start, from the checkpoint and the log entries above it. */
  load(checkpoint: StoredCheckpoint | undefined, replay: readonly SlotEntry[], chosenThroughSlot: Slot): void {
    const { checker, events } = this.modules;
    this.checkpointWasLost = this.owner.log.trimmedThroughSlot > this.checkpoint.slot;
    if (this.checkpointWasLost) events.add('imagesLost');
    this.machine = this.rebuild(checkpoint, replay);
    this.applied = chosenThroughSlot;
    if (this.applied > 0) checker.onMachineDigest(this.owner.nodeId, this.applied, this.machine.digest());
  }

  copy(): SimulatedStateMachine {
    const machine = this.modules.createMachine();
    machine.restore(this.machine.snapshot());
    return machine;
  }

  rebuild(checkpoint: StoredCheckpoint | undefined, replay: readonly SlotEntry[]): SimulatedStateMachine {
    const machine = this.modules.createMachine();
    if (checkpoint !== undefined) machine.restore(checkpoint.content);
    for (const { slot, entry } of replay) machine.apply(slot, entry);
    return machine;
  }

  /** Applies an entry, and returns one reply for each command in it. */
  apply(slot: Slot, entry: Entry): readonly string[] {
    const { checker } = this.modules;
    const { nodeId, log } = this.owner;
    expectThat(!this.isInstalling, 'I5', `${nodeId} applies ${slot} while it installs a snapshot`);
    checker.onApply(nodeId, log, this.applied, slot, entry);
    this.applied = slot;
    const replies = this.machine.apply(slot, entry);
    checker.onMachineDigest(nodeId, slot, this.machine.digest());
    return replies;
  }

  /** Discards any unfinished checkpoint write or snapshot install. */
  crash(): void {
    this.isInstalling = false;
    this.checkpoint.crash();
  }

  /** Starts writing a checkpoint of the current state. The checkpoint becomes durable after a delay. */
  writeCheckpoint(): void {
    if (this.isInstalling || this.applied <= this.checkpoint.newestSlot) return;
    const { durability, events } = this.modules;
    const slot = this.applied;
    this.checkpoint.write(slot, this.machine.snapshot(), () => {
      durability.onCheckpoint(this.owner.nodeId, slot, this.applied, this.checkpoint.read()?.hash ?? '');
      events.add('imagesFlushed');
      this.owner.input({ type: 'checkpointFlushed', slot });
      this.trimBelow(slot);
    });
  }

  /**
   * Replaces the checkpoint and the state with a snapshot. Until the snapshot is durable, the old checkpoint stays in
   * place and no entry may be applied.
   */
  install(slot: Slot, snapshot: StoredCheckpoint | undefined): void {
    const { nodeId } = this.owner;
    expectThat(snapshot !== undefined, 'I5', `${nodeId} installs a snapshot at ${slot} that it doesn't have`);
    this.isInstalling = true;
    this.checkpoint.replace(slot, snapshot.content, () => this.owner.whenRunning(() => this.installed(snapshot)));
  }

  private installed({ slot, content, hash }: StoredCheckpoint): void {
    const { checker, durability, events, createMachine } = this.modules;
    const { nodeId } = this.owner;
    const before = this.applied;
    this.isInstalling = false;
    this.machine = createMachine();
    this.machine.restore(content);
    checker.onInstalled(nodeId, before, slot, this.machine.digest());
    this.applied = slot;
    durability.onCheckpoint(nodeId, slot, slot, hash);
    events.add('snapshotsInstalled');
    if (this.checkpointWasLost) events.add('lostImagesReplaced');
    this.checkpointWasLost = false;
    this.owner.input({ type: 'snapshotInstalled', slot, members: this.members });
  }

  private trimBelow(checkpointSlot: Slot): void {
    const { random, plan } = this.modules;
    const { trimKeepSlots, asksTooMuch } = plan.image;
    if (trimKeepSlots === undefined) return;
    const throughSlot = asksTooMuch && random.chance(0.3) ? this.applied : checkpointSlot - trimKeepSlots;
    if (throughSlot > this.owner.log.trimmedThroughSlot) this.owner.input({ type: 'trim', throughSlot });
  }
}
