import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import { DockerDaemon } from './docker-daemon.js';
import { findDocker, writeDockerSetup } from './docker-setup.js';
import type { DockerOptions } from './docker-setup.js';
import { killOnExit } from './leftovers.js';
import { TestEngine } from './test-engine.js';
import { until } from './until.js';

/** Returns the reason why tests can't use Docker, or undefined if they can. Under `CI=true` it throws instead. */
export function dockerMissing(): string | undefined {
  const found = findDocker();
  if (!('missing' in found)) return undefined;
  if (process.env['CI'] === 'true') throw new Error(`CI needs Docker: ${found.missing}`);
  return found.missing;
}

/**
 * The first process of an engine's mount and network namespaces. $1 is the engine's directory, and $2 is runc. It gives
 * the namespaces their own /run and /etc, writes its pid to file descriptor 3, and waits until that is closed. Then it
 * removes the engine's processes, containers and files. It has neither the test's environment nor the test as its
 * parent, so tools/test/reaper.cjs doesn't kill it when a test run is killed.
 */
const HOLD_NAMESPACES = `
mount -t tmpfs tmpfs /run && mkdir /run/etc /run/etc-work &&
  mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work overlay /etc &&
  cp -r --remove-destination "$1/etc/." /etc && ip link set lo up &&
  echo $$ >&3 && read -r _ <&3
# The second pass finds what was started during the first.
for _ in 1 2; do
  for process in /proc/[0-9]*; do
    if [ "$process" != /proc/$$ ] && [ "$process/ns/mnt" -ef /proc/$$/ns/mnt ]; then kill -KILL "\${process#/proc/}"; fi
  done
  for container in /run/docker/runtime-runc/*/*; do
    [ ! -d "$container" ] || "$2" --root "\${container%/*}" delete --force "\${container##*/}" 3<&-
  done
done
findmnt --raw --noheadings --output TARGET | grep -F "$1/" | sort -r | xargs -r umount --lazy
rm -rf --one-file-system "$1"`;

/** A Node program that listens on the loopback port in its argument, and hands the listening socket to its parent. */
const LISTEN = `const server = require('node:net').createServer();
server.listen(Number(process.argv[1]), '127.0.0.1', () => process.send('listening', server, () => process.exit()));`;

/** A real Docker Engine in mount and network namespaces of its own, so that it changes nothing on the host. */
export class TestDocker extends TestEngine {
  readonly dockerd: DockerDaemon;
  readonly containerd: DockerDaemon;
  private readonly relays: Server[] = [];

  private constructor(
    directory: string,
    private readonly namespacePid: string,
    private readonly cleanUpPipe: Socket,
    { holdsSocket = false }: DockerOptions,
  ) {
    super(directory, 'docker');
    const enter = ['nsenter', `--target=${namespacePid}`, '--mount', '--net'];
    const hold = holdsSocket ? ['systemd-socket-activate', `--listen=${directory}/docker.sock`] : [];
    this.containerd = new DockerDaemon(join(directory, 'daemons/containerd'), enter);
    this.dockerd = new DockerDaemon(join(directory, 'daemons/dockerd'), [...enter, ...hold]);
  }

  static async start(options: DockerOptions = {}): Promise<TestDocker> {
    const programs = findDocker();
    if ('missing' in programs) throw new Error(programs.missing);
    const directory = mkdtempSync(join(tmpdir(), 'synod-docker-'));
    // A remapped root must be able to reach the engine's data.
    chmodSync(directory, 0o711);
    writeDockerSetup(directory, programs, options);
    const holder = ['unshare', '--mount', '--net', 'sh', '-c', HOLD_NAMESPACES, 'sh', directory, programs.runc];
    const { stdio } = spawn('setsid', ['--fork', ...holder], {
      env: { PATH: process.env['PATH'], LD_LIBRARY_PATH: programs.libraries },
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    });
    const pipe = stdio[3] as Socket;
    const docker = new TestDocker(directory, await namespacePidFrom(pipe), pipe.unref(), options);
    try {
      await docker.startDaemons();
      await docker.addBusybox(programs.busybox);
      return docker;
    } catch (error) {
      const { log } = docker;
      await docker.stop();
      throw new Error(`Docker did not start. Its log:\n${log}`, { cause: error });
    }
  }

  /** What dockerd has logged in all its runs. */
  get log(): string {
    return readFileSync(join(this.directory, 'daemons/dockerd.log'), { encoding: 'utf8', flag: 'a+' });
  }

  /** Starts the daemons that are down, and resolves when the engine answers. */
  async startDaemons(): Promise<void> {
    await this.containerd.start();
    // dockerd would wait a whole second before its second try.
    await until(
      'containerd',
      () => readFileSync(`/proc/${this.namespacePid}/net/unix`, 'utf8').match(/containerd\.sock$/m)?.[0],
    );
    // A held socket's shell starts only with the first connection, so the two must not wait for each other.
    await Promise.all([this.dockerd.start(), until('the Docker Engine', () => this.run('version'))]);
  }

  /** Restarts dockerd. SIGTERM is what `systemctl restart docker` sends, and SIGKILL imitates a crash. */
  async restart(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    await this.dockerd.end(signal);
    await this.startDaemons();
  }

  /** The engine has a loopback interface of its own, so its connections to that port are relayed to the host's. */
  async reach(address: string): Promise<void> {
    const port = address.split(':').at(-1) ?? '';
    const args = [`--target=${this.namespacePid}`, '--net', process.execPath, '--eval', LISTEN, port];
    const listener = spawn('nsenter', args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    killOnExit(listener);
    const [, relay] = (await once(listener, 'message')) as [string, Server];
    relay.on('connection', (inside) => pipeline(inside, connect(Number(port), '127.0.0.1'), inside, () => undefined));
    this.relays.push(relay);
  }

  servicePids(): number[] {
    return [this.dockerd, this.containerd].flatMap(({ pid }) => pid ?? []);
  }

  async stop(): Promise<void> {
    for (const relay of this.relays) relay.close();
    await once(this.cleanUpPipe.ref().resume().end(), 'close');
  }
}

async function namespacePidFrom(pipe: Socket): Promise<string> {
  for await (const line of createInterface(pipe)) return line;
  throw new Error('The namespaces for Docker could not be set up. That needs unshare, ip and overlayfs.');
}
