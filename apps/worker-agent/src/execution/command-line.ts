import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExecLimits, Ulimit } from '@synod/jobs';
import { findExecutable } from './executable.js';
import type { HostUser } from './user.js';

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
  /** The guard's own PATH, used to find `prlimit` and `setpriv`. */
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
 * Wraps the command in the tools that set it up: `sh` for the control group, umask and the host's open file limit,
 * `prlimit` for the job's limits, and `setpriv` for the user and its groups. Each tool execs the next, so the pid never
 * changes. Every Debian has these tools (util-linux). If a required tool is absent, its name is returned as `missing`.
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
    // Without `setpriv`, Node switches the user itself, which sets only the primary group.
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
