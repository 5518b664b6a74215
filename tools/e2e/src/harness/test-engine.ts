import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT, runToEnd } from './processes.js';

/** The image that every {@link TestEngine} has: busybox with all its commands, and the users root and nobody. */
export const BUSYBOX_IMAGE = 'localhost/busybox:test';

export type EngineClient = 'podman' | 'docker';

/** Runs a script in `tools/fetch` that prints the paths of an engine's programs. */
export function findPrograms<Programs>(tool: string): Programs | { readonly missing: string } {
  if (process.getuid?.() !== 0) return { missing: 'running containers in tests needs root' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(ROOT, 'tools/fetch', tool)], {
    encoding: 'utf8',
  });
  return status === 0 ? (JSON.parse(stdout) as Programs) : { missing: stderr.trim() };
}

/** A real container engine with its own storage and configuration, which is removed however the test run ends. */
export abstract class TestEngine {
  protected constructor(
    readonly directory: string,
    private readonly ownClient: EngineClient,
  ) {}

  /** The folder of the clients that use this engine. */
  get bin(): string {
    return join(this.directory, 'bin');
  }

  /** A value for the variable PATH in which the clients are this engine's. */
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

  /** Runs the engine's own client with these arguments, and returns its output. Throws if it fails. */
  run(...args: readonly string[]): Promise<string> {
    return this.runClient(this.ownClient, args);
  }

  /** Adds an image with busybox's files. `instructions` are lines of a Dockerfile, such as `WORKDIR /tmp`. */
  async addImage(name: string, ...instructions: readonly string[]): Promise<void> {
    const changes = ['ENV PATH=/bin', ...instructions].flatMap((instruction) => ['--change', instruction]);
    await this.run('import', ...changes, this.busyboxTar, name);
  }

  /** Returns the ids of all containers, running or not. */
  async containers(): Promise<string[]> {
    return (await this.run('ps', '--all', '--quiet', '--no-trunc')).split('\n').filter(Boolean);
  }

  /** Lets the engine connect to a server of the test, such as a registry, at this address on loopback. */
  abstract reach(address: string): Promise<void>;

  /** The processes that serve the engine's socket. */
  abstract servicePids(): number[];

  /** Removes all containers, images and files. */
  abstract stop(): Promise<void>;

  protected async runClient(client: EngineClient, args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await runToEnd(join(this.bin, client), args);
    if (status !== 0) throw new Error(`The container engine ended with status ${String(status)}: ${stderr}`);
    return stdout.trim();
  }

  /** Builds {@link BUSYBOX_IMAGE} from a static busybox. */
  protected async addBusybox(busybox: string): Promise<void> {
    const root = join(this.directory, 'rootfs');
    for (const folder of ['bin', 'etc', 'tmp']) mkdirSync(join(root, folder), { recursive: true });
    chmodSync(join(root, 'tmp'), 0o1777);
    copyFileSync(busybox, join(root, 'bin/busybox'));
    const commands = execFileSync(busybox, ['--list'], { encoding: 'utf8' }).trim().split('\n');
    for (const command of commands.filter((name) => name !== 'busybox'))
      symlinkSync('busybox', join(root, 'bin', command));
    writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n');
    writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnogroup:x:65534:\n');
    execFileSync('tar', ['-cf', this.busyboxTar, '-C', root, '.']);
    await this.addImage(BUSYBOX_IMAGE);
  }
}
