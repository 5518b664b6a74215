import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { promisify } from 'node:util';
import type { Logger } from '@synod/base';
import type { WorkerRules } from '../config/worker-rules.js';
import { findUser } from '../../shared/platform/user.js';
import { messageOf } from '../../shared/platform/platform.js';
import type { ContainerEngine } from '../../shared/containers/engine.js';

type UserRules = Pick<WorkerRules, 'jobUser' | 'allowUsers'>;

/** Warns if jobs without an image can use the engine. Such a job could start any container, with any mount. */
export async function warnOfEngineAccess(engine: ContainerEngine, rules: UserRules, log: Logger): Promise<void> {
  try {
    const socket = await engine.address();
    const reason = await engineAccess(socket, rules);
    if (reason === undefined) return;
    log.warn(
      { socket, reason },
      'jobs without an image can reach the container engine’s socket, and so get around --allow-images and --allow-mounts: run the agent as root with --job-user and --allow-users',
    );
  } catch (error) {
    log.warn({ error: messageOf(error) }, 'could not check whether jobs can reach the container engine’s socket');
  }
}

/** Returns why jobs without an image can use the engine at this address, or undefined if they can't. */
export async function engineAccess(
  address: string | undefined,
  { jobUser, allowUsers }: UserRules,
): Promise<string | undefined> {
  if (jobUser === undefined) return 'they run as the agent’s own user';
  if (allowUsers === undefined) return 'they may name any user, including root';
  if (address?.startsWith('tcp://')) return 'the engine listens on the network';
  const path = address?.replace(/^unix:\/\//, '');
  const socket = path === undefined ? undefined : statSync(path, { throwIfNoEntry: false });
  for (const name of new Set([jobUser, ...allowUsers])) {
    const user = await findUser(name).catch(() => undefined);
    if (user === undefined) continue;
    if (user.uid === 0) return `they may run as ${name}`;
    if (socket === undefined) continue;
    const isMember = (await groupsOf(user.name)).includes(socket.gid);
    const writeBit = user.uid === socket.uid ? 0o200 : isMember ? 0o020 : 0o002;
    if ((socket.mode & writeBit) !== 0) return `the user ${name} may write to the socket`;
  }
  return undefined;
}

async function groupsOf(user: string): Promise<number[]> {
  const { stdout } = await promisify(execFile)('id', ['-G', '--', user]);
  return stdout.trim().split(' ').map(Number);
}
