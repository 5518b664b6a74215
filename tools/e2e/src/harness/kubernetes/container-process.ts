import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { killOnExit } from '../leftovers.js';
import type { BareImage } from './bare-images.js';

export interface ContainerSettings extends BareImage {
  /** A new directory for the container's root. */
  readonly root: string;
  /** The directories of the writable volumes, by their path in the container. */
  readonly volumes: Readonly<Record<string, string>>;
  readonly hasReadOnlyRoot: boolean;
  readonly command: readonly string[];
  readonly user: { readonly runAsUser: number; readonly runAsGroup: number };
  readonly logFile: string;
}

/** The number of processes from our child down to the container's first process: `sh`, `unshare` and that process. */
const DEPTH = 3;

/**
 * A container without an engine. Its command is the first process of a PID namespace with its own /proc. That namespace
 * lies inside another one that belongs to root, because a process that changes its user no longer dies with its parent.
 */
export class ContainerProcess {
  private readonly child: ChildProcess;

  constructor(private readonly settings: ContainerSettings) {
    const { root, env, user, command, logFile } = settings;
    const script = [...prepareRoot(settings), '"$@"', 'exit'].join('\n');
    const outer = ['--mount', '--pid', '--fork', '--kill-child', 'sh', '-ec', script, 'sh'];
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const inner = ['/usr/bin/unshare', '--pid', '--fork', '--mount-proc', `--root=${root}`];
    const ids = [`--setuid=${user.runAsUser}`, `--setgid=${user.runAsGroup}`];
    const confined = ['setpriv', '--no-new-privs', 'env', '-i', ...variables, ...inner, ...ids, ...command];
    const log = openSync(logFile, 'a');
    this.child = spawn('unshare', [...outer, ...confined], { stdio: ['ignore', log, log] });
    closeSync(log);
    killOnExit(this.child);
  }

  /** Undefined while the container runs. */
  get exitCode(): number | undefined {
    return this.child.exitCode ?? (this.child.signalCode === null ? undefined : 137);
  }

  /** The end of what the container has printed. */
  get output(): string {
    return readFileSync(this.settings.logFile, 'utf8').slice(-2_048);
  }

  /** The container's first process, as this machine numbers it. Undefined before its start and after its end. */
  get firstPid(): number | undefined {
    let pid = this.exitCode === undefined ? this.child.pid : undefined;
    for (let depth = 0; depth < DEPTH && pid !== undefined; depth++) [pid] = childrenOf(pid);
    return pid;
  }

  terminate(): void {
    const pid = this.firstPid;
    if (pid === undefined) this.kill();
    else process.kill(pid, 'SIGTERM');
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }
}

export function childrenOf(pid: number): number[] {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
  } catch {
    return [];
  }
}

/** Creates the root directory, and returns the commands that mount files into it. */
function prepareRoot({ root, mounts, volumes, links = {}, hasReadOnlyRoot }: ContainerSettings): string[] {
  for (const path of ['/proc', '/dev']) mkdirSync(root + path, { recursive: true });
  for (const [path, source] of Object.entries({ ...mounts, ...volumes })) {
    const isFolder = statSync(source).isDirectory();
    mkdirSync(isFolder ? root + path : dirname(root + path), { recursive: true });
    if (!isFolder) writeFileSync(root + path, '');
  }
  for (const [path, target] of Object.entries(links)) symlinkSync(target, root + path);
  return [
    ...(hasReadOnlyRoot ? [`mount -o bind,ro '${root}' '${root}'`] : []),
    `mount -o rbind /dev '${root}/dev'`,
    ...Object.entries(mounts).map(([path, source]) => `mount -o bind,ro '${source}' '${root}${path}'`),
    ...Object.entries(volumes).map(([path, source]) => `mount -o bind,X-mount.mkdir '${source}' '${root}${path}'`),
  ];
}
