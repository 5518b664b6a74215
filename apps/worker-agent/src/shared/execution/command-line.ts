import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExecLimits, Ulimit } from '@synod/jobs';
import { findExecutable } from './executable.js';
import type { HostUser } from '../platform/user.js';

/**
 * The program and arguments to spawn. If `becomesUser` is true, the command line itself switches to the job's user, so
 * the caller must not do that.
 */
export interface CommandLine {
  readonly command: string;
  readonly args: readonly string[];
  readonly becomesUser: boolean;
}

export interface Setting {
  readonly limits: ExecLimits | undefined;
  readonly user: HostUser | undefined;
  /** Directory of the control group that the process joins. */
  readonly cgroup: string | undefined;
  /**
   * The soft limit on open files, applied before the job's own limits. If undefined, the job inherits the limit of the
   * process that spawns it.
   */
  readonly openFiles: string | undefined;
  /**
   * The PATH in which to look for `prlimit` and `setpriv`. This is the PATH of the process that starts jobs (the
   * guard), not the job's PATH.
   */
  readonly path: string | undefined;
}

const SHELL = '/bin/sh';
/**
 * A shell script that joins the control group, sets the umask and the open file limit, and then execs its remaining
 * arguments.
 */
const SCRIPT = [
  '[ -z "$1" ] || echo $$ > "$1" || exit 126',
  '[ -z "$2" ] || umask "$2" || exit 126',
  '[ -z "$3" ] || ulimit -Sn "$3"',
  'shift 3; exec "$@"',
].join('\n');

/**
 * Builds the command line that starts a job, by prefixing the job's command with up to three programs. `sh` joins the
 * control group, and sets the umask and the host's open file limit. `prlimit` applies the job's limits. `setpriv`
 * switches to the job's user and groups. Each program execs the next, so the pid never changes. Every Debian has these
 * programs. If a needed one is not installed, its name is returned as `missing`.
 */
export function commandLine(
  command: string,
  args: readonly string[],
  { limits, user, cgroup, openFiles, path }: Setting,
): CommandLine | { readonly missing: string } {
  let line = [command, ...args];
  let becomesUser = false;
  if (user !== undefined) {
    const setpriv = findSetpriv(path);
    // `setpriv` switches to the job's user and all of that user's groups. If `setpriv` is not installed, Node's `spawn`
    // switches the user instead, but sets only the primary group.
    becomesUser = setpriv !== undefined;
    if (setpriv !== undefined) {
      line = [setpriv, `--reuid=${user.uid}`, `--regid=${user.gid}`, '--init-groups', '--', ...line];
    }
  }
  const ulimits = limits?.ulimits ?? [];
  if (ulimits.length > 0) {
    const prlimit = findExecutable('prlimit', path);
    if (prlimit === undefined) return { missing: 'prlimit' };
    line = [prlimit, ...ulimits.map(optionOf), '--', ...line];
  }
  const umask = limits?.umask;
  if (cgroup !== undefined || umask !== undefined || openFiles !== undefined) {
    const procs = cgroup === undefined ? '' : join(cgroup, 'cgroup.procs');
    line = [SHELL, '-c', SCRIPT, 'synod', procs, umask?.toString(8) ?? '', openFiles ?? '', ...line];
  }
  const [first = command, ...rest] = line;
  return { command: first, args: rest, becomesUser };
}

function optionOf({ name, soft, hard }: Ulimit): string {
  const text = (value: number): string => (value < 0 ? 'unlimited' : String(value));
  return `--${name}=${text(soft)}:${text(hard)}`;
}

const setprivs = new Map<string | undefined, string | undefined>();

/** Finds a usable `setpriv`. BusyBox's version can't change the user, so it counts as missing. */
function findSetpriv(path: string | undefined): string | undefined {
  if (!setprivs.has(path)) {
    const found = findExecutable('setpriv', path);
    const canChangeUser = found !== undefined && helpOf(found).includes('--init-groups');
    setprivs.set(path, canChangeUser ? found : undefined);
  }
  return setprivs.get(path);
}

/** Returns the program's `--help` output. Throws if the program can't be started. */
function helpOf(program: string): string {
  const { error, stdout } = spawnSync(program, ['--help'], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout;
}
