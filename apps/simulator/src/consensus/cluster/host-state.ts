import type { Entry, Input, MemberSet, NodeId, Slot, SlotEntry } from '@synod/consensus';
import { expectThat } from '../../common/violation.js';
import { SimulatedCheckpointStore } from './checkpoint-store.js';
import type { StoredCheckpoint } from './checkpoint-store.js';
import type { DurableLog } from './durable-log.js';
import type { HostModules } from './host-modules.js';
import type { SimulatedStateMachine } from './key-value.js';

/** The process whose state it is. */
export interface StateOwner {
  readonly nodeId: NodeId;
  readonly log: DurableLog;
  input(input: Input): void;
  /** Now, or later if the process is paused; never once it has ended. */
  whenRunning(work: () => void): void;
}

/** What a node has applied: the state machine, and its image on the disk, which follows a while later. */
export class HostState {
  readonly checkpoint: SimulatedCheckpointStore;
  /** A snapshot is about to take the place of the state. */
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

  /** A process starts: with the image, and what it replays on top of it. */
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

  /** Gives an answer for each command. */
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

  /** The process ends. */
  crash(): void {
    this.isInstalling = false;
    this.checkpoint.crash();
  }

  /** The applied state as it is now becomes durable in a while. */
  writeCheckpoint(): void {
    if (this.isInstalling || this.applied <= this.checkpoint.newestSlot) return;
    const { durability, events } = this.modules;
    const slot = this.applied;
    this.checkpoint.write(slot, this.machine.snapshot(), () => {
      durability.onCheckpoint(this.owner.nodeId, slot, this.applied, this.checkpoint.read()?.hash ?? '');
      events.add('imagesFlushed');
      this.owner.input({ type: 'imageFlushed', slot });
      this.trimBelow(slot);
    });
  }

  /** The snapshot replaces image and state; until that is durable the image is the one before, and nothing is applied. */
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
