import { Writable } from 'node:stream';
import type { Timers } from '@synod/base';
import type { EngineFacts, EngineProgram } from '../protocol/container-order.js';
import { causeOf, EngineCall, type CallOptions, type CallResult } from './engine-call.js';
import { ContainerError, hasCode } from './errors.js';

/** An engine that doesn't answer a question within this time counts as unavailable. */
const ANSWER_TIMEOUT_MS = 10_000;
/** The limit for creating or removing a container, which may copy or delete many files. */
const CHANGE_TIMEOUT_MS = 60_000;
/** How long a client gets to clean up after SIGTERM. */
const TERMINATE_GRACE_MS = 1_000;
/** A remapped user can't enter an attempt's directories. `--userns=host` would undo the operator's isolation. */
const USERNS_PROBLEM =
  'its daemon runs with userns-remap, which Synod does not support: use rootless Docker, Podman, or a daemon without it';

export interface Image {
  readonly id: string;
  /** The digests of the image in the repositories that it came from, each as `repository@sha256:…`. */
  readonly repoDigests: readonly string[];
  /** The image's `USER`, `WORKDIR`, `ENTRYPOINT` and `CMD`. Each is empty if the image has none. */
  readonly user: string;
  readonly workDirectory: string;
  readonly entrypoint: readonly string[];
  readonly args: readonly string[];
}

export interface ContainerState {
  readonly phase: 'created' | 'running' | 'exited';
  readonly exitCode: number;
  readonly outOfMemory: boolean;
  /** When the container ended, as Unix time by the engine's clock. It has a meaning only in the phase `exited`. */
  readonly finishedAtMs: number;
  /** True after `podman stop` or `podman kill`. Docker and older versions of Podman don't report this. */
  readonly stoppedByUser: boolean;
}

export interface ContainerEvent {
  /** The engine's name for the event, such as `kill` or `die`. */
  readonly action: string;
  /** The number of the signal that a `kill` sent. Podman doesn't report it. */
  readonly signal: number | undefined;
}

export interface ListedContainer {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface RunOptions extends Partial<CallOptions> {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

interface InspectedImage {
  readonly Id: string;
  readonly RepoDigests?: readonly string[] | null;
  readonly Config?: {
    readonly User?: string;
    readonly WorkingDir?: string;
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
  } | null;
}

interface InspectedState {
  readonly Status: string;
  readonly ExitCode: number;
  readonly OOMKilled: boolean;
  readonly FinishedAt: string;
  readonly StoppedByUser?: boolean;
}

interface PodmanInfo {
  readonly store?: { readonly graphRoot?: string };
  readonly host: {
    readonly cgroupControllers?: readonly string[] | null;
    readonly security?: { readonly rootless?: boolean };
    readonly remoteSocket?: { readonly path?: string };
  };
}

interface DockerInfo {
  readonly ServerErrors?: readonly string[] | null;
  readonly SecurityOptions?: readonly string[] | null;
  readonly DockerRootDir?: string;
  readonly MemoryLimit?: boolean;
  readonly CpuCfsQuota?: boolean;
  readonly PidsLimit?: boolean;
}

/**
 * Talks to Podman or Docker through its command-line client. The client gets only the agent's environment, and every
 * name that a job chose follows `--`. Methods throw `engineUnavailable` if the engine doesn't answer in time, and
 * `engineFailed` if the client reports an error.
 */
export class ContainerEngine {
  readonly #env: NodeJS.ProcessEnv;

  constructor(
    readonly program: EngineProgram,
    readonly modules: { readonly env: NodeJS.ProcessEnv; readonly timers: Timers },
  ) {
    // Podman would hand systemd's notification socket of the agent's service to the container.
    this.#env = { ...modules.env, NOTIFY_SOCKET: undefined };
  }

  async facts(): Promise<EngineFacts> {
    if (this.program.kind === 'podman') {
      const { host, store } = await this.#info<PodmanInfo>();
      return {
        rootless: host.security?.rootless === true,
        limits: host.cgroupControllers ?? [],
        storageDirectory: store?.graphRoot,
      };
    }
    const info = await this.#info<DockerInfo>();
    // Older clients exit with status 0 although the daemon is down.
    if (info.ServerErrors?.length) throw new ContainerError({ code: 'engineFailed' }, info.ServerErrors.join('; '));
    const security = info.SecurityOptions ?? [];
    if (security.includes('name=userns')) throw new ContainerError({ code: 'engineFailed' }, USERNS_PROBLEM);
    const limits = { memory: info.MemoryLimit, cpu: info.CpuCfsQuota, pids: info.PidsLimit };
    return {
      rootless: security.includes('name=rootless'),
      selinux: security.includes('name=selinux'),
      storageDirectory: info.DockerRootDir,
      limits: Object.entries(limits).flatMap(([name, isSupported]) => (isSupported === true ? [name] : [])),
    };
  }

  /** Returns the address of the engine's API: a path, or a URL such as `unix:///var/run/docker.sock`. */
  async address(): Promise<string | undefined> {
    if (this.program.kind === 'docker') {
      return (await this.#run(['context', 'inspect', '--format={{.Endpoints.docker.Host}}'])).trim();
    }
    return this.#env['CONTAINER_HOST'] ?? (await this.#info<PodmanInfo>()).host.remoteSocket?.path;
  }

  /** Returns undefined if the image is not on this host. */
  async image(name: string): Promise<Image | undefined> {
    const result = await this.#call(['image', 'inspect', '--', name]);
    if (result.status !== 0 && /no such image|image not known/i.test(result.stderr)) return undefined;
    const [image] = parsed<InspectedImage[]>(outputOf(result));
    if (image === undefined) return undefined;
    const { User = '', WorkingDir = '', Entrypoint, Cmd } = image.Config ?? {};
    return {
      id: image.Id,
      repoDigests: image.RepoDigests ?? [],
      user: User,
      workDirectory: WorkingDir,
      entrypoint: Entrypoint ?? [],
      args: Cmd ?? [],
    };
  }

  /** Pulls an image with the engine's own login, and writes the progress to `progress`. Throws `pullTimedOut` too. */
  async pull(name: string, progress: Writable, timeoutMs: number, signal: AbortSignal): Promise<void> {
    try {
      await this.#run(['pull', '--', name], { stdout: progress, stderr: progress, timeoutMs, signal });
    } catch (error) {
      if (!hasCode(error, 'engineUnavailable')) throw error;
      throw new ContainerError({ code: 'pullTimedOut' }, `pulling ${name} took longer than ${timeoutMs} ms`);
    }
  }

  /** Creates an image from the tar archive in the open file `stdin`. */
  async importImage(name: string, stdin: number): Promise<void> {
    await this.#run(['import', '-', name], { stdin, timeoutMs: CHANGE_TIMEOUT_MS });
  }

  /** Creates a container without starting it. `carried` is added to the client's environment. */
  async create(
    args: readonly string[],
    stdin: number | undefined,
    carried: Readonly<Record<string, string>>,
  ): Promise<void> {
    await this.#run(['create', ...args], { stdin, env: { ...this.#env, ...carried }, timeoutMs: CHANGE_TIMEOUT_MS });
  }

  /** Returns a container's variables, including those that the engine has added. */
  async variables(name: string): Promise<Record<string, string>> {
    const output = await this.#run(['inspect', '--type=container', '--format={{json .Config.Env}}', '--', name]);
    const entries = (parsed<string[] | null>(output) ?? []).map((entry) => entry.split('='));
    return Object.fromEntries(entries.map(([variable = '', ...value]) => [variable, value.join('=')]));
  }

  /** Returns a container's file as a tar archive, cut off at about `maxBytes`. Returns undefined if there is none. */
  async archiveOf(name: string, path: string, maxBytes: number): Promise<Buffer | undefined> {
    let archive = Buffer.alloc(0);
    const stdout = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        if (archive.length < maxBytes) archive = Buffer.concat([archive, chunk]);
        done();
      },
    });
    const result = await this.#call(['cp', `${name}:${path}`, '-'], { stdout, timeoutMs: CHANGE_TIMEOUT_MS });
    if (result.status === 0) return archive;
    if (/could not find the file|could not be found on|no such container:path/i.test(result.stderr)) return undefined;
    throw new ContainerError({ code: 'engineFailed' }, causeOf(result));
  }

  /** Starts a container. The client copies the container's input and output, and exits after the container. */
  start(name: string, streams: Omit<CallOptions, 'env'>): EngineCall {
    const input = streams.stdin === undefined ? [] : ['--interactive'];
    // Podman would detach when the input happens to contain Ctrl-P Ctrl-Q.
    const keys = this.program.kind === 'podman' ? ['--detach-keys='] : [];
    const args = ['start', '--attach', ...input, ...keys, '--', name];
    return new EngineCall(this.program.path, args, { ...streams, env: this.#env });
  }

  /** Returns undefined if the engine says that there is no such container. */
  async state(name: string): Promise<ContainerState | undefined> {
    const result = await this.#call(['container', 'inspect', '--format={{json .State}}', '--', name]);
    if (result.status !== 0 && /no such (container|object)/i.test(result.stderr)) return undefined;
    const { Status, ExitCode, OOMKilled, FinishedAt, StoppedByUser = false } = parsed<InspectedState>(outputOf(result));
    return {
      phase: phaseOf(Status),
      exitCode: ExitCode,
      outOfMemory: OOMKilled,
      finishedAtMs: Date.parse(FinishedAt),
      stoppedByUser: StoppedByUser,
    };
  }

  /** Returns a container's events between two Unix times. With Docker, the call blocks until `untilMs`. */
  async events(name: string, sinceMs: number, untilMs: number): Promise<ContainerEvent[]> {
    const flags =
      this.program.kind === 'podman'
        ? ['--stream=false', '--format={{.Status}}']
        : [`--until=${new Date(untilMs).toISOString()}`, '--format={{.Action}} {{index .Actor.Attributes "signal"}}'];
    const since = `--since=${new Date(sinceMs).toISOString()}`;
    const output = await this.#run(['events', `--filter=container=${name}`, since, ...flags]);
    return output.split('\n').map((line) => {
      const [action = '', signal] = line.split(' ');
      return { action, signal: signal ? Number(signal) : undefined };
    });
  }

  async terminate(name: string): Promise<void> {
    await this.#run(['kill', '--signal=TERM', '--', name]);
  }

  /** Kills and removes a container. Resolves only if the engine then says that the container is gone. */
  async remove(name: string): Promise<void> {
    const removal = await this.#call(['rm', '--force', '--volumes', '--', name], { timeoutMs: CHANGE_TIMEOUT_MS });
    if ((await this.state(name)) === undefined) return;
    throw new ContainerError({ code: 'engineFailed' }, causeOf(removal));
  }

  /** Lists the containers that have all of `labels`, each with its values of the labels that are named in `read`. */
  async list(labels: Readonly<Record<string, string>>, read: readonly string[]): Promise<ListedContainer[]> {
    const filters = Object.entries(labels).map(([name, value]) => `--filter=label=${name}=${value}`);
    const field = (label: string): string =>
      this.program.kind === 'podman' ? `{{index .Labels "${label}"}}` : `{{.Label "${label}"}}`;
    const format = ['{{.Names}}', ...read.map(field)].join('|');
    const lines = (await this.#run(['ps', '--all', ...filters, `--format=${format}`])).split('\n');
    return lines
      .filter((line) => line !== '')
      .map((line) => {
        const [name = '', ...values] = line.split('|');
        return { name, labels: Object.fromEntries(read.map((label, at) => [label, values[at] ?? ''])) };
      });
  }

  async #info<Info>(): Promise<Info> {
    return parsed<Info>(await this.#run(['info', '--format={{json .}}']));
  }

  async #run(args: readonly string[], options?: RunOptions): Promise<string> {
    return outputOf(await this.#call(args, options));
  }

  async #call(args: readonly string[], options: RunOptions = {}): Promise<CallResult> {
    const { timeoutMs = ANSWER_TIMEOUT_MS, signal } = options;
    const { timers } = this.modules;
    signal?.throwIfAborted();
    const call = new EngineCall(this.program.path, args, { env: this.#env, ...options });
    const stop = (): void => {
      call.terminate();
      call.killAfter(TERMINATE_GRACE_MS, timers);
    };
    const late = new AbortController();
    late.signal.addEventListener('abort', stop);
    signal?.addEventListener('abort', stop);
    const cancelTimeout = timers.after(timeoutMs, () => late.abort());
    try {
      const result = await call.result;
      signal?.throwIfAborted();
      if (!late.signal.aborted) return result;
      throw new ContainerError({ code: 'engineUnavailable' }, `no answer within ${timeoutMs} ms`);
    } finally {
      cancelTimeout();
      signal?.removeEventListener('abort', stop);
    }
  }
}

function outputOf(result: CallResult): string {
  if (result.status === 0) return result.stdout;
  throw new ContainerError({ code: 'engineFailed' }, causeOf(result));
}

function parsed<Value>(text: string): Value {
  try {
    return JSON.parse(text) as Value;
  } catch {
    throw new ContainerError({ code: 'engineFailed' }, `the answer is not JSON: ${text.slice(0, 100)}`);
  }
}

function phaseOf(status: string): ContainerState['phase'] {
  if (['created', 'configured', 'initialized'].includes(status)) return 'created';
  return ['exited', 'stopped', 'dead', 'removing'].includes(status) ? 'exited' : 'running';
}
