import { sleep } from '@synod/base';
import type { Logger, Timers } from '@synod/base';
import { messageOf } from '../platform/platform.js';
import { allPids } from '../platform/process-table.js';
import { containerProcesses, signalProcess } from './container-processes.js';
import type { ContainerRecord } from './container-record.js';
import { ContainerEngine } from './engine.js';

const RETRY_MS = 500;
/** A removal that keeps failing is logged at every Nth try. This is N. */
const TRIES_PER_WARNING = 60;

export interface RemovalModules {
  readonly env: NodeJS.ProcessEnv;
  readonly timers: Timers;
  readonly log: Logger;
}

/**
 * Kills the processes of these containers without the engine, and makes sure that none of them starts later. Returns
 * false if no process was left that could be killed.
 */
export function killContainers(records: readonly ContainerRecord[]): boolean {
  if (records.length === 0) return false;
  for (const record of records) record.revoke();
  const names = records.map(({ name }) => name);
  return containerProcesses(names, allPids()).filter(({ pid }) => signalProcess(pid, 'SIGKILL')).length > 0;
}

/** Resolves when the engine says that the container is gone, however long that takes. Never rejects. */
export async function removeContainer(record: ContainerRecord, modules: RemovalModules): Promise<void> {
  const engine = new ContainerEngine(record.engine, modules);
  for (let tries = 0; ; tries++) {
    try {
      await engine.remove(record.name);
      return record.delete();
    } catch (error) {
      if (tries % TRIES_PER_WARNING === 0) {
        const fields = { container: record.name, error: messageOf(error) };
        modules.log.warn(fields, 'the engine has not removed a container: its attempt ends when it does');
      }
    }
    await sleep(modules.timers, RETRY_MS);
  }
}
