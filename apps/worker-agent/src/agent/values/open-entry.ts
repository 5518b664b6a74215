import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, type BigIntStats } from 'node:fs';
import { lstat, open, readdir, type FileHandle } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { HAS_PROC } from '@synod/observability';
import { commandLine } from '../../shared/execution/command-line.js';
import type { HostUser } from '../../shared/platform/user.js';
import { outputChanged, outputUnusable } from './errors.js';

const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const LINK_REFUSAL = 'is a symbolic link, or is reached through one: replace the link with a copy, as cp -L does';
const OWNER_BITS = { r: 0o400n, x: 0o100n } as const;

/**
 * An open file or directory of a command's outputs. The agent may be root, and a daemon that the command has left may
 * still change the tree. So an entry is opened through its parent's descriptor and never through a link, and every
 * check applies to the descriptor. A host without /proc has to use paths instead.
 */
export class OpenEntry {
  readonly #granted = new Set<'r' | 'x'>();

  private constructor(
    /** The path that messages name. */
    readonly path: string,
    readonly handle: FileHandle,
    readonly stats: BigIntStats,
    private readonly location: string,
    /** The user whose permissions apply, if that is not the agent's own. */
    private readonly user: HostUser | undefined,
  ) {}

  /** Opens a regular file or a directory. Throws `outputUnusable` for anything else, or an error of the file system. */
  static async open(location: string, path: string, user: HostUser | undefined): Promise<OpenEntry> {
    const found = await lstat(location, { bigint: true });
    if (found.isSymbolicLink()) throw outputUnusable(path, LINK_REFUSAL);
    if (!found.isFile() && !found.isDirectory())
      throw outputUnusable(path, 'is neither a regular file nor a directory');
    const handle = await open(location, OPEN_FLAGS);
    try {
      const stats = await handle.stat({ bigint: true });
      if (stats.ino !== found.ino || stats.mode !== found.mode) throw outputChanged(path);
      return new OpenEntry(path, handle, stats, HAS_PROC ? `/proc/self/fd/${handle.fd}` : location, user);
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  /** Opens an entry of this directory. */
  async child(name: string, path = posix.join(this.path, name)): Promise<OpenEntry> {
    if (this.stats.isDirectory()) await this.checkAccess('x');
    return OpenEntry.open(join(this.location, name), path, this.user);
  }

  /** Returns the names in this directory, in the order of their bytes. */
  async names(): Promise<string[]> {
    await this.checkAccess('r');
    const names = await readdir(this.location, { encoding: 'buffer' });
    if (!names.every((name) => isUtf8(name))) throw outputUnusable(this.path, 'contains a name that is not UTF-8');
    return names.sort((a, b) => Buffer.compare(a, b)).map((name) => name.toString());
  }

  /** Throws unless the job's user may read (`r`) or enter (`x`) this entry. */
  async checkAccess(permission: 'r' | 'x'): Promise<void> {
    const { user, stats } = this;
    if (user === undefined || this.#granted.has(permission)) return;
    const isOwn = stats.uid === BigInt(user.uid);
    const isGranted = isOwn ? (stats.mode & OWNER_BITS[permission]) !== 0n : await this.#testAs(user, permission);
    if (!isGranted) throw outputUnusable(this.path, `can't be read by the job's user ${user.name}`);
    this.#granted.add(permission);
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  /** Asks the kernel in the user's name, because groups and access control lists decide about another user's file. */
  async #testAs(user: HostUser, permission: 'r' | 'x'): Promise<boolean> {
    const args = ['-c', `test -${permission} "$1"`, 'synod', HAS_PROC ? '/proc/self/fd/3' : this.location];
    const setting = { user, limits: undefined, cgroup: undefined, openFiles: undefined, path: process.env.PATH };
    const line = commandLine('/bin/sh', args, setting);
    if ('missing' in line) return false;
    const child = spawn(line.command, line.args, {
      cwd: '/',
      env: {},
      stdio: ['ignore', 'ignore', 'ignore', this.handle.fd],
      ...(line.becomesUser ? {} : { uid: user.uid, gid: user.gid }),
    });
    const [exitCode] = (await once(child, 'exit')) as [number | null];
    return exitCode === 0;
  }
}
