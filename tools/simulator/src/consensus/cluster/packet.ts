import type { AcceptedEntry, Entry, Message, NodeId, Slot, SlotEntry } from '@synod/consensus';
import type { MessageCodec } from '@synod/testkit';
import { latin1 } from './key-value.js';

/**
 * The messages with which simulated hosts transfer snapshots. The consensus library doesn't send or see these messages.
 */
export type SnapshotBody =
  /**
   * Requests chunk number `nextChunk` of the snapshot that was taken at `slot`. If the peer doesn't have that snapshot,
   * it sends the first chunk of any snapshot later than `aboveSlot`.
   */
  | {
      readonly type: 'ask';
      readonly transfer: number;
      readonly aboveSlot: Slot;
      readonly slot: Slot | undefined;
      readonly hash: string;
      readonly nextChunk: number;
    }
  | {
      readonly type: 'chunk';
      readonly transfer: number;
      readonly slot: Slot;
      /** The hash of the whole snapshot. Chunks with the same slot and hash fit together, even from different peers. */
      readonly hash: string;
      readonly chunkIndex: number;
      readonly chunkCount: number;
      readonly content: string;
    }
  | { readonly type: 'none'; readonly transfer: number };

/** Any message that crosses the simulated network. */
export type Packet =
  | { readonly kind: 'core'; readonly message: Message }
  | {
      readonly kind: 'snapshot';
      readonly clusterId: string;
      readonly from: NodeId;
      readonly to: NodeId;
      readonly body: SnapshotBody;
    };

/**
 * Encodes the consensus library's messages as JSON. The bytes of each command become a string with one character per
 * byte.
 */
export const jsonCodec: MessageCodec<Message> = {
  encode: (message) => JSON.stringify(withEntries(message, packEntry)),
  decode: (encoded) => withEntries(JSON.parse(String(encoded)) as Message, unpackEntry),
};

/**
 * Returns a codec for simulated network packets. It encodes the consensus library's messages with `codec`, and snapshot
 * transfer messages as JSON.
 */
export function packetCodec(codec: MessageCodec<Message>): MessageCodec<Packet> {
  return {
    encode: (packet) => (packet.kind === 'core' ? codec.encode(packet.message) : `s${JSON.stringify(packet)}`),
    decode: (encoded) =>
      typeof encoded === 'string' && encoded.startsWith('s')
        ? (JSON.parse(encoded.slice(1)) as Packet)
        : { kind: 'core', message: codec.decode(encoded) },
  };
}

function withEntries(message: Message, change: (entry: Entry) => Entry): Message {
  const { header, body } = message;
  switch (body.type) {
    case 'accept':
      return { header, body: { ...body, entries: body.entries.map((held) => changed<SlotEntry>(held, change)) } };
    case 'fetched':
      return { header, body: { ...body, entries: body.entries.map((held) => changed<SlotEntry>(held, change)) } };
    case 'promised':
      return { header, body: { ...body, accepted: body.accepted.map((held) => changed<AcceptedEntry>(held, change)) } };
    default:
      return message;
  }
}

function changed<T extends { readonly entry: Entry }>(held: T, change: (entry: Entry) => Entry): T {
  return held.entry.kind !== 'commands' ? held : { ...held, entry: change(held.entry) };
}

/**
 * Converts the commands of a log entry from bytes to strings, for JSON encoding. The result isn't a valid `Entry`, but
 * the cast is safe because only this codec sees it.
 */
function packEntry(entry: Entry): Entry {
  if (entry.kind !== 'commands') return entry;
  return { kind: 'commands', commands: entry.commands.map(latin1) as unknown as Uint8Array[] };
}

function unpackEntry(entry: Entry): Entry {
  if (entry.kind !== 'commands') return entry;
  const packed = entry.commands as unknown as string[];
  return { kind: 'commands', commands: packed.map((text) => Buffer.from(text, 'latin1')) };
}
