import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import { HAS_PROC } from '@synod/observability';
import { removeHome } from '../../shared/containers/container-account.js';
import { ContainerRecord } from '../../shared/containers/container-record.js';
import { killContainers, removeContainer, type RemovalModules } from '../../shared/containers/container-removal.js';
import { attemptDirectory, readJsonFile, type DataDirectory } from '../../shared/storage/data-directory.js';
import type { AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import { killCgroup } from '../../shared/resources/cgroups.js';
import { messageOf } from '../../shared/platform/platform.js';
import { familyMark, snapshotTaker, type ProcessSnapshot } from '../../shared/execution/process-family.js';
import { removeAbandonedWork } from '../../shared/execution/work-directory.js';
import { isSameProcess, signalGroup } from '../../shared/platform/process-table.js';

const POLL_MS = 20;

/**
 * The maximum number of times to check whether killed processes are gone. The checks take five seconds in total. That
 * is enough for any process that isn't blocked on a device.
 */
const MAX_POLLS = 250;

/**
 * An attempt whose supervising guard process has died. `process` is null if the guard died before it saved the
 * attempt's pid.
 */
export interface Orphan {
  readonly key: string;
  readonly process: AttemptProcess | null;
}

export interface OrphanModules {
  readonly directory: DataDirectory;
  readonly log: Logger;
}

/**
 * Kills the job processes that a dead guard process left behind, including daemons and the processes of
 * containers, and resolves when they are gone. Pids get reused, so a saved pid is trusted only if that process's start
 * time matches the saved one too.
 */
export async function endOrphans(orphans: readonly Orphan[], modules: OrphanModules): Promise<void> {
  const takeSnapshot = snapshotTaker(modules.log);
  for (let poll = 0; poll < MAX_POLLS; poll++) {
    try {
      if (!killOnce(orphans, modules.directory, takeSnapshot)) return;
    } catch (error) {
      modules.log.warn({ error: messageOf(error) }, 'the processes of this host could not be listed');
    }
    await pause(POLL_MS);
  }
  modules.log.error({ attempts: orphans.map((it) => it.key) }, 'processes of a dead guard could not be ended');
}

/** Sends SIGKILL to the job processes that a dead supervising process left behind. Returns false if none were left. */
function killOnce(orphans: readonly Orphan[], directory: DataDirectory, takeSnapshot: () => ProcessSnapshot): boolean {
  for (const { process: command } of orphans) if (command?.cgroup !== undefined) killCgroup(command.cgroup);
  const containers = orphans.flatMap(({ key }) => ContainerRecord.read(attemptDirectory(directory, key).root) ?? []);
  const hadContainers = killContainers(containers);
  const snapshot = takeSnapshot();
  const left = orphans.flatMap<{ parent?: number; group: number }>(({ key, process: command }) => {
    const leader = command !== null && isSameProcess(command.pid, command.identity) ? command.pid : 0;
    // Without /proc the snapshot is empty, and only the command's own process group can be found.
    if (!HAS_PROC) return leader === 0 ? [] : [{ group: leader }];
    return snapshot.familyOf({ leader, mark: familyMark(attemptDirectory(directory, key).root) });
  });
  // Spare this agent's own child processes, such as its new guard (the process that supervises jobs). They can be
  // mistaken for a job's processes, which are recognized by an environment variable. If a job started this agent, then
  // the agent's children have inherited that variable.
  const groups = new Set(left.filter((it) => it.parent !== process.pid).map((it) => it.group));
  for (const group of groups) signalGroup(group, 'SIGKILL');
  return hadContainers || groups.size > 0;
}

/** Removes the container of an attempt whose guard is gone, and its temporary files unless it had ended. */
export async function removeLeftovers(key: string, modules: OrphanModules & RemovalModules, workParent?: string) {
  const files = attemptDirectory(modules.directory, key);
  const record = ContainerRecord.read(files.root);
  if (record !== undefined) await removeContainer(record, modules);
  if (readJsonFile(files.endedFile) !== undefined) return;
  await Promise.all([removeHome(files.root), removeAbandonedWork(files, workParent)]).catch((error: unknown) => {
    modules.log.warn({ key, error: messageOf(error) }, 'the temporary files of an attempt were not removed');
  });
}
