import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { killOnExit } from './leftovers.js';
import { findPodman, writePodmanSetup } from './podman-setup.js';
import { runToEnd } from './processes.js';
import type { Finished } from './processes.js';
import { until } from './until.js';

/** The image that every {@link TestPodman} has: busybox with all its commands, and the users root and nobody. */
export const BUSYBOX_IMAGE = 'localhost/busybox:test';

/** Returns the reason why tests can't use Podman, or undefined if they can. Under `CI=true` it throws instead. */
export function podmanMissing(): string | undefined {
  const found = findPodman();
  if (!('missing' in found)) return undefined;
  if (process.env['CI'] === 'true') throw new Error(`CI needs Podman: ${found.missing}`);
  return found.missing;
}

/**
 * Waits until file descriptor 3 is closed, and then removes the containers, mounts and files of the Podman in the
 * directory $1. It runs in the background of a shell that exits at once, and without the test's environment, so
 * tools/test/reaper.cjs doesn't kill it when a test run is killed.
 */
const CLEAN_UP = `(
  read -r _ <&3
  # A container whose network others share can be removed only after them.
  for _ in 1 2; do
    timeout --signal=KILL 60 "$1/bin/podman" rm --all --force --time 0 3<&-
  done
  findmnt --raw --noheadings --output TARGET | grep -F "$1/" | sort -r | xargs -r umount --lazy
  rm -rf --one-file-system "$1"
) &`;

/** A real Podman with its own storage and configuration. Its containers are removed however the test run ends. */
export class TestPodman {
  /** The process behind Podman's socket, once {@link serveDocker} has started it. */
  service: ChildProcess | undefined;

  private constructor(
    readonly directory: string,
    private readonly cleanUpPipe: Socket,
  ) {}

  static async start(): Promise<TestPodman> {
    const programs = findPodman();
    if ('missing' in programs) throw new Error(programs.missing);
    // Podman refuses a long path for its run directory, so the prefix is short.
    const directory = mkdtempSync(join(tmpdir(), 'synod-pm-'));
    writePodmanSetup(directory, programs);
    const cleanUp = spawn('sh', ['-c', CLEAN_UP, 'sh', directory], {
      detached: true,
      env: { PATH: process.env['PATH'] },
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    });
    const podman = new TestPodman(directory, (cleanUp.stdio[3] as Socket).unref());
    packBusybox(programs.busybox, join(directory, 'rootfs'), podman.busyboxTar);
    await podman.addImage(BUSYBOX_IMAGE);
    return podman;
  }

  /** The folder of the programs `podman` and `docker` that use this Podman. */
  get bin(): string {
    return join(this.directory, 'bin');
  }

  /** A value for the variable PATH in which `podman` and `docker` are this Podman's. */
  get path(): string {
    return `${this.bin}${delimiter}${process.env['PATH'] ?? ''}`;
  }

  /** A command prefix that gives a program {@link path}, for a cluster's `agentWrapper`. */
  get wrapper(): readonly string[] {
    return ['env', `PATH=${this.path}`];
  }

  /** A tar archive with the files of {@link BUSYBOX_IMAGE}. */
  get busyboxTar(): string {
    return join(this.directory, 'busybox.tar');
  }

  /** Runs `podman` with these arguments, and returns its output. Throws if it fails. */
  async podman(...args: readonly string[]): Promise<string> {
    return outputOf(await runToEnd(join(this.bin, 'podman'), args));
  }

  /** Like {@link podman}, but with Docker's client. Call {@link serveDocker} first. */
  async docker(...args: readonly string[]): Promise<string> {
    return outputOf(await runToEnd(join(this.bin, 'docker'), args));
  }

  /** Adds an image with busybox's files. `instructions` are lines of a Dockerfile, such as `WORKDIR /tmp`. */
  async addImage(name: string, ...instructions: readonly string[]): Promise<void> {
    const changes = ['ENV PATH=/bin', ...instructions].flatMap((instruction) => ['--change', instruction]);
    await this.podman('import', '--quiet', ...changes, this.busyboxTar, name);
  }

  /** Returns the ids of all containers, running or not. */
  async containers(): Promise<string[]> {
    return (await this.podman('ps', '--all', '--quiet', '--no-trunc')).split('\n').filter(Boolean);
  }

  /** Opens Podman's socket, and resolves when Docker's client gets an answer on it. */
  async serveDocker(): Promise<void> {
    const args = ['system', 'service', '--time', '0', `unix://${this.directory}/podman.sock`];
    this.service = spawn(join(this.bin, 'podman'), args, { stdio: 'ignore' });
    killOnExit(this.service);
    await until("Podman's socket", () => this.docker('version').catch(() => undefined));
  }

  /** Removes all containers, images and files. */
  async stop(): Promise<void> {
    this.service?.kill('SIGKILL');
    await once(this.cleanUpPipe.ref().resume().end(), 'close');
  }
}

function outputOf({ status, stdout, stderr }: Finished): string {
  if (status !== 0) throw new Error(`The container engine ended with status ${String(status)}: ${stderr}`);
  return stdout.trim();
}

function packBusybox(busybox: string, root: string, archive: string): void {
  for (const folder of ['bin', 'etc', 'tmp']) mkdirSync(join(root, folder), { recursive: true });
  chmodSync(join(root, 'tmp'), 0o1777);
  copyFileSync(busybox, join(root, 'bin/busybox'));
  const commands = execFileSync(busybox, ['--list'], { encoding: 'utf8' }).trim().split('\n');
  for (const command of commands.filter((name) => name !== 'busybox'))
    symlinkSync('busybox', join(root, 'bin', command));
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnogroup:x:65534:\n');
  execFileSync('tar', ['-cf', archive, '-C', root, '.']);
}
