import type { Effect, Input, MemberSet, Message, Replica } from '@synod/consensus';
import { diskOf } from './cluster/identity.js';
import { KeyValueMachine, perform } from './cluster/key-value.js';
import type { KvCommand } from './cluster/key-value.js';
import type { RunModules } from './run.js';

type Wrap = NonNullable<RunModules['wrapReplica']>;

/**
 * A deliberate bug: the replica is told that each write is on disk before the disk has flushed it. The replica
 * therefore sends votes and promises too early (pitfall P1).
 */
export const countsBeforeFlush: Wrap = (create, durable) => {
  const replica = create(durable);
  const step = (input: Input): readonly Effect[] => {
    // Hide the disk's real report that a write is durable. This wrapper already sent the replica a fake report for that
    // write.
    if (input.type === 'storageDone' && input.ok) return [];
    const effects: Effect[] = [...replica.step(input)];
    for (let index = 0; index < effects.length; index += 1) {
      const effect = effects[index];
      if (effect?.type === 'persist')
        effects.push(...replica.step({ type: 'storageDone', token: effect.token, ok: true }));
    }
    return effects;
  };
  return withStep(replica, step);
};

/** A deliberate bug: the replica restarts without the entries that it had accepted (pitfall P3). */
export const forgetsAccepted: Wrap = (create, durable) => create({ ...durable, accepted: [] });

/**
 * A deliberate bug: the replica ignores the already accepted values that its peers report during an election (Paxos
 * phase 1). As the new leader, it then overwrites those values (pitfall P4).
 */
export const ignoresPromisedValues: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    changeMessage(input, (message) =>
      message.body.type === 'promised' ? { ...message, body: { ...message.body, accepted: [] } } : message,
    ),
  );

/**
 * A deliberate bug: when the leader asks its peers to confirm that it still leads, their replies are faked at once. It
 * then serves reads without a real quorum (pitfall P7).
 */
export const confirmsEarly: Wrap = (create, durable) => {
  const replica = create(durable);
  const step = (input: Input): readonly Effect[] => {
    const effects = [...replica.step(input)];
    for (const effect of [...effects]) {
      if (effect.type !== 'send' || effect.message.body.type !== 'confirm') continue;
      const { header, body } = effect.message;
      const reply = {
        header: { ...header, from: header.to, to: header.from, storageId: diskOf(header.to) },
        body: { ...body, type: 'confirmed' as const },
      };
      effects.push(...replica.step({ type: 'message', message: reply }));
    }
    return effects;
  };
  return withStep(replica, step);
};

/**
 * A deliberate bug: the replica treats a damaged log record as an empty slot, although the slot may hold a value
 * (pitfall P14).
 */
export const takesDamagedForEmpty: Wrap = (create, durable) => create({ ...durable, unknownSlots: [] });

/**
 * A deliberate bug: the replica is told that its checkpoint includes all applied slots. It then deletes log entries
 * whose effects exist only in memory, which violates invariant I7.
 */
export const trimsBeyondCheckpoint: Wrap = (create, durable) => {
  const replica = create(durable);
  const step = (input: Input): readonly Effect[] => {
    if (input.type === 'checkpointFlushed') return [];
    const early: Effect[] = [];
    if (input.type === 'trim') {
      early.push(...replica.step({ type: 'checkpointFlushed', slot: replica.status().appliedSlot }));
    }
    return [...early, ...replica.step(input)];
  };
  return withStep(replica, step);
};

/** A deliberate bug: the replica keeps writing although the disk is reported as full (pitfall P15). */
export const writesToFullDisk: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    input.type === 'timerTick' ? { ...input, health: { ...input.health, mayWrite: true } } : input,
  );

/** A deliberate bug: the replica continues after a failed flush as if the flush had succeeded (pitfall P16). */
export const ignoresFailedFlush: Wrap = (create, durable) =>
  withInputs(create(durable), (input) => (input.type === 'storageDone' ? { ...input, ok: true } : input));

/**
 * A deliberate bug: the replica doesn't notice that a peer has a new, empty disk. A node that lost its data can then
 * vote again, which violates invariant I10.
 */
export const trustsEveryDisk: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    changeMessage(input, ({ header, body }) => ({
      header: { ...header, storageId: header.storageId.replaceAll('+', '') },
      body,
    })),
  );

/**
 * Wraps a replica without adding a bug. It serves as a control: if a simulation fails with this wrapper, the
 * simulator's checks report a false positive.
 */
export const harmless: Wrap = (create, durable) =>
  withInputs(create(durable), (input) => changeMessage(input, (message) => ({ ...message })));

/**
 * A state machine with a deliberate bug: it executes a resent command again (pitfall P9). All replicas make the same
 * mistake, so their states stay equal and only clients can notice.
 */
export class ForgetfulMachine extends KeyValueMachine {
  private readonly own = new Map<string, string>();

  override read(key: string): string {
    return this.own.get(key) ?? super.read(key);
  }

  protected override execute({ input }: KvCommand): string {
    const [next, output] = perform(this.read(input.key), input);
    this.own.set(input.key, next);
    return output;
  }

  override snapshot(): Uint8Array {
    return Buffer.from(JSON.stringify([[...this.own], this.members]), 'latin1');
  }

  override restore(snapshot: Uint8Array): void {
    const [values, members] = JSON.parse(Buffer.from(snapshot).toString('latin1')) as [
      [string, string][],
      MemberSet | undefined,
    ];
    this.members = members ?? undefined;
    this.own.clear();
    for (const [key, value] of values) this.own.set(key, value);
  }

  override digest(): string {
    return JSON.stringify([...this.own].sort(([left], [right]) => (left < right ? -1 : 1)));
  }
}

/**
 * A state machine with a deliberate bug: when it restores a snapshot, it forgets which commands it has executed. A
 * resent command then executes twice (pitfalls P9, P10).
 */
export class LosesSessions extends KeyValueMachine {
  override restore(snapshot: Uint8Array): void {
    const content = JSON.parse(Buffer.from(snapshot).toString('latin1')) as object;
    super.restore(Buffer.from(JSON.stringify({ ...content, sessions: [] }), 'latin1'));
  }
}

function withInputs(replica: Replica, change: (input: Input) => Input): Replica {
  return withStep(replica, (input) => replica.step(change(input)));
}

function withStep(replica: Replica, step: Replica['step']): Replica {
  return {
    step,
    status: () => replica.status(),
    get nextTickMs() {
      return replica.nextTickMs;
    },
    get promise() {
      return replica.promise;
    },
  };
}

function changeMessage(input: Input, change: (message: Message) => Message): Input {
  return input.type === 'message' ? { ...input, message: change(input.message) } : input;
}
