import type { NodeRecord } from '@synod/jobs';
import type { NodeKind } from '../node-store.js';

// Each registration of a worker or coordinator is its own ephemeral ZooKeeper node, named
// `<nodeId>:<incarnation>:<creation stamp>`. A node's data never changes, so watching the list of names reveals every
// change. The stamp makes each name unique, so two registries can register the same worker without conflict.

/** The fields encoded in the name of a registration's ZooKeeper node. */
export interface RegistrationName {
  readonly nodeId: string;
  readonly incarnation: number;
  /**
   * Marks when the registration was created. If a node has two registrations with the same restart number
   * (`incarnation`), the one with the later stamp wins.
   */
  readonly stamp: string;
}

export function registrationName({ nodeId, incarnation }: NodeRecord, stamp: string): string {
  return `${encodeURIComponent(nodeId)}:${String(incarnation)}:${stamp}`;
}

/** Parses a registration's name. Returns undefined for names that Synod didn't create. */
export function parseRegistrationName(name: string): RegistrationName | undefined {
  const [, id = '', incarnation, stamp = ''] = /^([^:]+):(\d{1,16}):([^:]+)$/.exec(name) ?? [];
  if (incarnation === undefined) return undefined;
  try {
    return { nodeId: decodeURIComponent(id), incarnation: Number(incarnation), stamp };
  } catch {
    return undefined;
  }
}

export function nodeToData({ nodeId, address, incarnation, labels, capacity, version, ttlMs }: NodeRecord): string {
  return JSON.stringify({ nodeId, address, incarnation, labels, capacity, version, ttlMs });
}

/** Parses a registration's data. Returns undefined if it was written by another program or in an unknown format. */
export function nodeFromData(kind: NodeKind, data: string): NodeRecord | undefined {
  try {
    const { nodeId, address, incarnation, labels, capacity, version, ttlMs } = JSON.parse(data) as NodeRecord;
    const isNode =
      [nodeId, address, version].every((text) => typeof text === 'string') &&
      [incarnation, capacity, ttlMs].every((number) => Number.isSafeInteger(number)) &&
      Object.values(labels).every((value) => typeof value === 'string');
    return isNode ? { nodeId, kind, address, incarnation, labels, capacity, version, ttlMs } : undefined;
  } catch {
    return undefined;
  }
}
