import type { CommandEnvelope } from '@synod/jobs';

/** A larger command gains little from a bundle, and is encoded on its own. */
const MAX_BUNDLED_COMMAND_BYTES = 16 * 1024;
/**
 * The limit on the summed size estimates of a bundle's commands. JSON needs up to six bytes for a character, so the
 * encoded bundle is always well below the 4 MiB limit of a log entry.
 */
const MAX_BUNDLE_BYTES = 256 * 1024;
/** What the size estimate counts for each value, in addition to the characters of strings and keys. */
const VALUE_BYTES = 8;

/** A command that waits to be sent. It is either encoded already, or is encoded together with others when it is sent. */
export interface Sendable {
  readonly content: Uint8Array | CommandEnvelope;
  /** The exact size of an encoded command, and otherwise an estimate. */
  readonly sizeBytes: number;
}

/** Commands that the log treats as one item, and their encoding. */
export interface Bundle<Item> {
  readonly commands: readonly Item[];
  readonly bytes: Uint8Array;
}

/** Estimates the encoded size of a small submission. Returns undefined for any other command, which is not bundled. */
export function bundledSizeOf(envelope: CommandEnvelope): number | undefined {
  if (envelope.body.type !== 'submitJobs') return undefined;
  const roomBytes = roomAfter(envelope, MAX_BUNDLED_COMMAND_BYTES);
  return roomBytes < 0 ? undefined : MAX_BUNDLED_COMMAND_BYTES - roomBytes;
}

/** Subtracts the estimated size of a value from `roomBytes`. Stops as soon as the result is negative. */
function roomAfter(value: unknown, roomBytes: number): number {
  let leftBytes = roomBytes - VALUE_BYTES;
  if (typeof value === 'string') return leftBytes - value.length;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length && leftBytes >= 0; index += 1) {
      leftBytes = roomAfter(value[index], leftBytes);
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const key in value) {
      leftBytes = roomAfter((value as Record<string, unknown>)[key], leftBytes - key.length);
      if (leftBytes < 0) break;
    }
  }
  return leftBytes;
}

/**
 * Encodes commands for the log, in order. Consecutive commands that aren't encoded yet share a bundle, which stores
 * their equal fields once. That makes them cheaper to encode, replicate and decode (ADR 0004).
 */
export function toBundles<Item extends Sendable>(
  commands: readonly Item[],
  encode: (envelopes: readonly CommandEnvelope[]) => Uint8Array,
): Bundle<Item>[] {
  const bundles: Bundle<Item>[] = [];
  let gathered: Item[] = [];
  let envelopes: CommandEnvelope[] = [];
  let sizeBytes = 0;
  const closeBundle = (): void => {
    if (gathered.length === 0) return;
    bundles.push({ commands: gathered, bytes: encode(envelopes) });
    gathered = [];
    envelopes = [];
    sizeBytes = 0;
  };
  for (const command of commands) {
    const { content } = command;
    if (ArrayBuffer.isView(content)) {
      closeBundle();
      bundles.push({ commands: [command], bytes: content });
      continue;
    }
    if (sizeBytes + command.sizeBytes > MAX_BUNDLE_BYTES) closeBundle();
    gathered.push(command);
    envelopes.push(content);
    sizeBytes += command.sizeBytes;
  }
  closeBundle();
  return bundles;
}
