import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findUser } from '../platform/user.js';
import { handOver, type DirectoryUser } from './container-directories.js';
import type { BindMount } from '../protocol/container-order.js';
import { PASSWD_PATH } from './image-accounts.js';

const HOME_TARGET = '/synod/home';
const NOBODY = '65534';
/** What distributions write into `/etc/passwd` for a user without a home. */
const NO_HOME = ['', '/', '/nonexistent', '/var/empty', '/dev/null'];

export interface AccountInputs {
  readonly attemptRoot: string;
  /** The `uid:gid` that the container runs as. Undefined if the container runs as the image's own user. */
  readonly chosenUser: string | undefined;
  readonly imageUser: string;
  readonly directoryUser: DirectoryUser;
  readonly jobMounts: readonly BindMount[];
  readonly readPasswd: () => Promise<string | undefined>;
}

export interface ContainerAccount {
  readonly mounts: readonly BindMount[];
  readonly variables: Readonly<Record<string, string>>;
}

const FROM_IMAGE: ContainerAccount = { mounts: [], variables: {} };

/**
 * Gives a container's user a name and a home, where the image has none for that uid. Many programs ask the user
 * database and ignore the variables, so an unknown uid is also added to a copy of the image's `/etc/passwd`.
 */
export async function provideAccount(inputs: AccountInputs): Promise<ContainerAccount> {
  const { attemptRoot, chosenUser } = inputs;
  const [uid = '', group = ''] = (chosenUser ?? inputs.imageUser).split(':');
  if (!/^[1-9]\d*$/.test(uid)) return FROM_IMAGE;
  // A job that mounts its own user database has taken care of its user.
  if (inputs.jobMounts.some(({ target }) => target === '/etc' || target === PASSWD_PATH)) return FROM_IMAGE;
  const passwd = await inputs.readPasswd();
  const entries = (passwd ?? '').split('\n').map((line) => line.split(':'));
  const known = entries.find((fields) => fields[2] === uid);
  const hasHome = known !== undefined && uid !== NOBODY && !NO_HOME.includes(known[5] ?? '');
  if (hasHome || (known !== undefined && chosenUser === undefined)) return FROM_IMAGE;

  const mounts = [await createHome(attemptRoot, inputs.directoryUser)];
  const hostName = chosenUser === undefined ? undefined : await nameOnHost(uid);
  const isFree = hostName !== undefined && !entries.some(([taken]) => taken === hostName);
  const name = known?.[0] ?? (isFree ? hostName : `user${uid}`);
  if (known === undefined && passwd !== undefined) {
    const entry = `${name}:x:${uid}:${/^\d+$/.test(group) ? group : '0'}::${HOME_TARGET}:/bin/sh`;
    mounts.push(await createPasswd(attemptRoot, `${passwd.trimEnd()}\n${entry}\n`.trimStart()));
  }
  // An image's variables suit its own user. If they have no HOME, the engine takes it from `/etc/passwd`.
  return { mounts, variables: chosenUser === undefined ? {} : { HOME: HOME_TARGET, USER: name, LOGNAME: name } };
}

/** Deletes the home, which may hold large caches and logins. Call it only when the container is gone. */
export function removeHome(attemptRoot: string): Promise<void> {
  return rm(join(attemptRoot, 'home'), { recursive: true, force: true });
}

async function createHome(attemptRoot: string, user: DirectoryUser): Promise<BindMount> {
  const source = join(attemptRoot, 'home');
  // A cluster that was restored from a backup may run an attempt number again.
  await removeHome(attemptRoot);
  await mkdir(source, { mode: 0o700 });
  if (user !== undefined) await handOver(source, user);
  return { source, target: HOME_TARGET, readOnly: false };
}

async function createPasswd(attemptRoot: string, text: string): Promise<BindMount> {
  const source = join(attemptRoot, 'passwd');
  await writeFile(source, text);
  await chmod(source, 0o644);
  return { source, target: PASSWD_PATH, readOnly: true };
}

async function nameOnHost(uid: string): Promise<string | undefined> {
  const user = await findUser(uid).catch(() => undefined);
  return user?.name === uid ? undefined : user?.name;
}
