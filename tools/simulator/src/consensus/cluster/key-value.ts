import { commandsOf } from '@synod/consensus';
import type { Entry, MemberSet, Slot } from '@synod/consensus';
import type { SequentialModel } from '@synod/testkit';
import { Digest } from '../../common/digest.js';

/** A client operation. Each touches a single key, so that the history can be checked key by key. */
export type KvInput =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  | { readonly kind: 'cas'; readonly key: string; readonly expected: string; readonly value: string };

const LONGEST_VALUE = 60;

/**
 * Applies one operation to a key's value, and returns the new value and the reply. The reply to `get` is the value, and
 * the reply to `append` is the new value. The reply to `cas` (compare-and-swap) says whether the value was replaced.
 */
export function perform(value: string, input: KvInput): readonly [next: string, output: string] {
  switch (input.kind) {
    case 'get':
      return [value, value];
    case 'put':
      return [input.value, ''];
    case 'append': {
      // Replace a long value by its digest, which is short but still depends on the order of all appends.
      const before = value.length > LONGEST_VALUE ? new Digest().text(value).value() : value;
      const next = `${before}.${input.value}`;
      return [next, next];
    }
    case 'cas':
      return value === input.expected ? [input.value, 'true'] : [value, 'false'];
  }
}

/** The sequential model of the store, for the linearizability checker. */
export const KEY_VALUE_MODEL: SequentialModel<string, KvInput, string> = {
  initial: () => '',
  stateKey: (state) => state,
  partition: ({ key }) => key,
  apply: (state, input, output) => {
    const [next, answer] = perform(state, input);
    return output === undefined || output === answer ? next : undefined;
  },
};

export interface KvCommand {
  readonly client: number;
  readonly sequence: number;
  /** The lowest sequence number among the commands for which the sending client still awaits a reply. */
  readonly lowest: number;
  readonly input: KvInput;
}

/** Returns the name that identifies a command in reports. All retries of a command share the name. */
export function commandName({ client, sequence }: Pick<KvCommand, 'client' | 'sequence'>): string {
  return `${client}-${sequence}`;
}

export function encodeCommand({ client, sequence, lowest, input }: KvCommand, paddingBytes: number): Uint8Array {
  const value = 'value' in input ? input.value : '';
  const expected = input.kind === 'cas' ? input.expected : '';
  const parts = [client, sequence, lowest, input.kind, input.key, value, expected].join('|');
  return Buffer.from(`${parts}|${' '.repeat(paddingBytes)}`, 'latin1');
}

export function decodeCommand(bytes: Uint8Array): KvCommand {
  const [client, sequence, lowest, kind, key = '', value = '', expected = ''] = latin1(bytes).split('|');
  const input = { kind, key, value, expected } as KvInput;
  return { client: Number(client), sequence: Number(sequence), lowest: Number(lowest), input };
}

/** A replicated state machine as the simulator drives it. On every node it applies each slot once, in order. */
export interface SimulatedStateMachine {
  /**
   * The group's members according to the log entries applied so far. Undefined if no entry has changed the initial
   * members.
   */
  readonly members: MemberSet | undefined;
  /** Applies an entry, and returns one reply for each command, in order. */
  apply(slot: Slot, entry: Entry): readonly string[];
  read(key: string): string;
  /**
   * A digest of the state. It must be equal on all nodes that have applied the log up to the same slot (invariant I11).
   */
  digest(): string;
  /** Serializes the whole state, including the digest. Equal states give equal bytes. */
  snapshot(): Uint8Array;
  restore(snapshot: Uint8Array): void;
  /**
   * Clears the member set and keeps the data. Call it when a restore or recovery starts a new group, with new members,
   * from this state.
   */
  startNewGroup(): void;
}

export type StateMachineFactory = () => SimulatedStateMachine;

interface Session {
  lowest: number;
  readonly replies: Map<number, string>;
}

interface SnapshotContent {
  readonly values: readonly (readonly [string, string])[];
  readonly sessions: readonly (readonly [number, number, readonly (readonly [number, string])[]])[];
  readonly digest: readonly [number, number];
  readonly members: MemberSet | undefined;
}

/**
 * The reply to a duplicate of a command whose original reply is no longer stored. The client no longer waits for that
 * reply.
 */
const FORGOTTEN = 'forgotten';

/**
 * A small key-value store. It remembers each client's recent commands, so that a command that is sent twice executes
 * only once (pitfall P9).
 */
export class KeyValueMachine implements SimulatedStateMachine {
  members: MemberSet | undefined;
  private readonly values = new Map<string, string>();
  private readonly sessions = new Map<number, Session>();
  private seen = new Digest();

  /** Calls `onEffect` for each command that actually executes, but not for duplicates or outdated commands. */
  apply(slot: Slot, entry: Entry, onEffect?: (command: KvCommand, index: number) => void): readonly string[] {
    this.seen.number(slot);
    if (entry.kind === 'members' && entry.set.version === (this.members?.version ?? 0) + 1) {
      this.members = entry.set;
      this.seen.number(entry.set.version);
    }
    return commandsOf(entry).map((bytes, index) => {
      const command = decodeCommand(bytes);
      if (onEffect !== undefined && this.isNew(command)) onEffect(command, index);
      const reply = this.execute(command);
      this.seen.text(reply);
      return reply;
    });
  }

  private isNew({ client, sequence }: Pick<KvCommand, 'client' | 'sequence'>): boolean {
    const session = this.sessions.get(client);
    return session === undefined || (sequence >= session.lowest && !session.replies.has(sequence));
  }

  read(key: string): string {
    return this.values.get(key) ?? '';
  }

  digest(): string {
    return this.seen.value();
  }

  snapshot(): Uint8Array {
    const content: SnapshotContent = {
      values: [...this.values].sort(([left], [right]) => (left < right ? -1 : 1)),
      sessions: [...this.sessions]
        .sort(([left], [right]) => left - right)
        .map(([client, { lowest, replies }]) => [client, lowest, [...replies].sort(([left], [right]) => left - right)]),
      digest: this.seen.save(),
      members: this.members,
    };
    return Buffer.from(JSON.stringify(content), 'latin1');
  }

  startNewGroup(): void {
    this.members = undefined;
  }

  /** True if the command has already executed, or is too old to ever execute. */
  hasDone(command: Pick<KvCommand, 'client' | 'sequence'>): boolean {
    return !this.isNew(command);
  }

  restore(snapshot: Uint8Array): void {
    const { values, sessions, digest, members } = JSON.parse(latin1(snapshot)) as SnapshotContent;
    this.values.clear();
    this.sessions.clear();
    for (const [key, value] of values) this.values.set(key, value);
    for (const [client, lowest, replies] of sessions) this.sessions.set(client, { lowest, replies: new Map(replies) });
    this.seen = Digest.restore(digest);
    this.members = members;
  }

  protected execute(command: KvCommand): string {
    const { client, sequence, lowest, input } = command;
    const session = this.session(client);
    const known = session.replies.get(sequence);
    if (known !== undefined) return known;
    if (sequence < session.lowest) return FORGOTTEN;
    const [next, output] = perform(this.read(input.key), input);
    this.values.set(input.key, next);
    session.replies.set(sequence, output);
    if (lowest > session.lowest) {
      session.lowest = lowest;
      for (const old of session.replies.keys()) if (old < lowest) session.replies.delete(old);
    }
    this.seen.text(next);
    return output;
  }

  private session(client: number): Session {
    let session = this.sessions.get(client);
    if (session === undefined) {
      session = { lowest: 0, replies: new Map() };
      this.sessions.set(client, session);
    }
    return session;
  }
}

export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}
