import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { ExecLimits, Ulimit } from '@synod/jobs';
import { findExecutable } from './executable.js';
import type { HostUser } from './user.js';

/** What is started, and whether it becomes the user by itself. */
export interface CommandLine {
  readonly command: string;
  readonly args: readonly string[];
  readonly becomesUser: boolean;
}

export interface Setting {
  readonly limits: ExecLimits | undefined;
  readonly user: HostUser | undefined;
  /** Directory of the control group to go into. */
  readonly cgroup: string | undefined;
  /** Soft limit of open files that is set before any that the job asks for; undefined: the guard's own. */
  readonly openFiles: string | undefined;
  /** Of the guard itself, where the tools below are. */
  readonly path: string | undefined;
}

const SHELL = '/bin/sh';
/** In this order: into the group, before anything else is done; mask and limit; then the rest of the line in the same process. */
const SCRIPT = [
  '[ -z "$1" ] || echo $$ > "$1" || exit 126',
  '[ -z "$2" ] || umask "$2" || exit 126',
  '[ -z "$3" ] || ulimit -Sn "$3"',
  'shift 3; exec "$@"',
].join('\n');

/**
 * The command behind what sets it up: `sh` for the control group, the umask and the host's limit of open files, `prlimit` for the job's
 * limits, `setpriv` for the user with all groups. Each becomes the next by `exec`, so that the process is the same from start to end.
 * They are tools of every Debian (util-linux); one that is needed and isn't there gives its name.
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
    // Without it the user has the primary group only, by what Node does itself.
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

/** BusyBox has one that can't change the user: undefined, as if there were none. */
function findSetpriv(path: string | undefined): string | undefined {
  if (!setprivs.has(path)) {
    const found = findExecutable('setpriv', path);
    const canChangeUser = found !== undefined && helpOf(found).includes('--init-groups');
    setprivs.set(path, canChangeUser ? found : undefined);
  }
  return setprivs.get(path);
}

/** Throws when the host can't start it now. */
function helpOf(program: string): string {
  const { error, stdout } = spawnSync(program, ['--help'], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout;
}
