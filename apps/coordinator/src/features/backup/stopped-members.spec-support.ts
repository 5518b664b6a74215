import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Entry } from '@synod/consensus';
import { encodeCommand } from '@synod/contracts';
import type { Command, CommandEnvelope } from '@synod/jobs';
import { systemClock, systemTimers } from '@synod/observability';
import { closeDurable, openDurable } from '../../kernel/storage/data-directory.js';
import type { DurableOptions } from '../../kernel/storage/data-directory.js';
import { ballot, quiet } from '../../testing/basics.spec-support.js';

export const REAL_MODULES = { clock: systemClock, timers: systemTimers, logger: quiet };

/** The options of one member of a cluster of three, whose members are all at `address`. */
export function memberOptions(root: string, id: string, address = '127.0.0.1:0'): DurableOptions {
  const initialMembers = ['c1', 'c2', 'c3'].map((member) => ({ id: member, address, storageId: `disk-${member}` }));
  const own = { formatVersion: 1, groupId: 0, nodeId: id, storageId: `disk-${id}` };
  const identityIfNew = { ...own, clusterId: 'synod-a', initialMembers };
  return { directory: join(root, id), id, address, clusterName: 'synod', initialMembers: undefined, identityIfNew };
}

let sequence = 0;

export function encoded(body: Command, changes: Partial<CommandEnvelope> = {}): Uint8Array {
  sequence += 1;
  const origin = { nodeId: 'c2', incarnation: 1, sequence, acknowledgedBelow: 1 };
  return encodeCommand({
    groupId: 0,
    version: 1,
    stampMs: 1,
    principal: '',
    traceContext: '',
    origin,
    body,
    ...changes,
  });
}

export function entryOf(...commands: readonly (Command | Uint8Array)[]): Entry {
  return { kind: 'commands', commands: commands.map((it) => (it instanceof Uint8Array ? it : encoded(it))) };
}

/** Creates the data directory of a stopped member that has `entries` from slot 1 on. Undefined leaves a slot empty. */
export async function writeMember(
  options: DurableOptions,
  entries: readonly (Entry | undefined)[],
  chosenThroughSlot = entries.length,
): Promise<string> {
  const durable = await openDurable(options, REAL_MODULES);
  await durable.log.append([
    ...entries.flatMap((entry, index) =>
      entry ? [{ kind: 'accepted' as const, accepted: { slot: index + 1, ballot: ballot(1), entry } }] : [],
    ),
    { kind: 'chosenThrough', slot: chosenThroughSlot, isAwaited: true },
  ]);
  await closeDurable(durable);
  return options.directory;
}

/** Lists every file under a directory with the hash of its content. */
export function filesOf(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .map((file) => `${file} ${createHash('sha256').update(readFileSync(file)).digest('hex')}`)
    .sort();
}
