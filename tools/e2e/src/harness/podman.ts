import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { killOnExit } from './leftovers.js';
import { findPodman, writePodmanSetup } from './podman-setup.js';
import { TestEngine } from './test-engine.js';
import { until } from './until.js';

export { BUSYBOX_IMAGE } from './test-engine.js';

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
export class TestPodman extends TestEngine {
  /** The process behind Podman's socket, once {@link serveDocker} has started it. */
  private service: ChildProcess | undefined;

  private constructor(
    directory: string,
    private readonly cleanUpPipe: Socket,
  ) {
    super(directory, 'podman');
  }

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
    await podman.addBusybox(programs.busybox);
    return podman;
  }

  /** Runs `podman` with these arguments, and returns its output. Throws if it fails. */
  podman(...args: readonly string[]): Promise<string> {
    return this.run(...args);
  }

  /** Like {@link podman}, but with Docker's client. Call {@link serveDocker} first. */
  docker(...args: readonly string[]): Promise<string> {
    return this.runClient('docker', args);
  }

  /** Lets the engine reach a server of the test. Podman uses the host's network, so it needs no relay. */
  reach(): Promise<void> {
    return Promise.resolve();
  }

  servicePids(): number[] {
    return this.service?.pid === undefined ? [] : [this.service.pid];
  }

  /** Opens Podman's socket, and resolves when Docker's client gets an answer on it. */
  async serveDocker(): Promise<void> {
    const args = ['system', 'service', '--time', '0', `unix://${this.directory}/podman.sock`];
    this.service = spawn(join(this.bin, 'podman'), args, { stdio: 'ignore' });
    killOnExit(this.service);
    await until("Podman's socket", () => this.docker('version').catch(() => undefined));
  }

  async stop(): Promise<void> {
    this.service?.kill('SIGKILL');
    await once(this.cleanUpPipe.ref().resume().end(), 'close');
  }
}
