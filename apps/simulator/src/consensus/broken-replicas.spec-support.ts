import type { Effect, Input, MemberSet, Message, Replica } from '@synod/consensus';
import { diskOf } from './cluster/identity.js';
import { KeyValueMachine, perform } from './cluster/key-value.js';
import type { KvCommand } from './cluster/key-value.js';
import type { RunModules } from './run.js';

type Wrap = NonNullable<RunModules['wrapReplica']>;

/** Reports each write as flushed before it is, so that votes and promises are sent too early (P1). */
export const countsBeforeFlush: Wrap = (create, durable) => {
  const replica = create(durable);
  const step = (input: Input): readonly Effect[] => {
    // Drop the disk's real completion: the replica has already received a fake one.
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

/** Restarts without its accepted entries, as if the log were not read back (P3). */
export const forgetsAccepted: Wrap = (create, durable) => create({ ...durable, accepted: [] });

/** Treats every promise as empty, so that a new leader overwrites values that others have accepted (P4). */
export const ignoresPromisedValues: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    changeMessage(input, (message) =>
      message.body.type === 'promised' ? { ...message, body: { ...message.body, accepted: [] } } : message,
    ),
  );

/** Fakes an immediate reply to each leadership confirmation, so that reads are served without a real quorum (P7). */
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

/** Treats a damaged log record as an empty slot instead of an unknown one (P14). */
export const takesDamagedForEmpty: Wrap = (create, durable) => create({ ...durable, unknownSlots: [] });

/** Pretends that the checkpoint covers all applied slots, so the log is trimmed of entries held only in memory (I7). */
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

/** Keeps writing although its host reports that the disk is full (P15). */
export const writesToFullDisk: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    input.type === 'timerTick' ? { ...input, health: { ...input.health, mayWrite: true } } : input,
  );

/** Continues after a failed flush as if the flush had succeeded (P16). */
export const ignoresFailedFlush: Wrap = (create, durable) =>
  withInputs(create(durable), (input) => (input.type === 'storageDone' ? { ...input, ok: true } : input));

/** Ignores a peer's changed storage id, so that a node that lost its disk can vote again (I10). */
export const trustsEveryDisk: Wrap = (create, durable) =>
  withInputs(create(durable), (input) =>
    changeMessage(input, ({ header, body }) => ({
      header: { ...header, storageId: header.storageId.replaceAll('+', '') },
      body,
    })),
  );

/** The control: a wrapper that changes nothing. A campaign that fails with it is reporting false positives. */
export const harmless: Wrap = (create, durable) =>
  withInputs(create(durable), (input) => changeMessage(input, (message) => ({ ...message })));

/**
 * Executes a command every time it appears in the log, without deduplication (P9). All replicas do the same, so their
 * states stay equal and only clients can notice.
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

/** Drops the client sessions when it restores a snapshot, so that a retried command executes twice (P9, P10). */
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
