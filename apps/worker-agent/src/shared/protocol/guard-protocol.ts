import type { ExecLimits } from '@synod/jobs';
import type { ProxySettings } from '@synod/outbound';
import type { ContainerOrder, Trial } from './container-order.js';
import type { HostUser } from '../platform/user.js';

/**
 * The version of the protocol between the agent and its guard, the helper process that runs the jobs. They exchange
 * JSON objects, one per line, over a unix socket. The guard keeps running while the agent is upgraded, so the two may
 * be from different releases. They therefore check this version in their first message.
 */
export const GUARD_PROTOCOL_VERSION = 1;

/**
 * The longest allowed message line. A longer line closes the connection. The limit leaves room for a job's stdin (256
 * KiB) and environment.
 */
export const MAX_LINE_BYTES = 16 * 1024 * 1024;

/**
 * The capabilities that the guard (the process that runs the jobs) lists in its `welcome` message. An agent that is
 * rolled back to version 0.8 takes this guard over, and uses only the capabilities that it finds there.
 */
export const GUARD_FEATURES = [
  'http',
  'limits',
  'secrets',
  'results',
  'webhooks',
  'files',
  'containers',
  'snoozing',
  'proxy',
  'values',
  'resultCopies',
  'keepEnv',
] as const;

/** Restricts which networks HTTP tasks may reach, and says how they get there. */
export interface HttpRules {
  /**
   * Whether to follow redirects into private networks. Default false, so that a remote server can't make a job call
   * internal services.
   */
  readonly privateRedirects: boolean;
  /**
   * If true, even the job's own URL may not point to a private network. Default false, since calling internal services
   * is common.
   */
  readonly forbidPrivate: boolean;
  /** Without it, requests go directly to their hosts. */
  readonly proxy?: ProxySettings;
}

/** The HTTP request that an attempt of an `http` job sends. */
export interface RequestOrder {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The request body in base64. */
  readonly body: string;
  readonly expectedStatuses: readonly { readonly from: number; readonly to: number }[];
  readonly requestTimeoutMs: number;
  readonly maxRedirects: number;
  /** Whether a 429 response with `Retry-After` asks for a snooze. The cluster limits the number of snoozes. */
  readonly maySnooze?: true;
  /** The agent's restrictions on which networks the request may reach. */
  readonly rules: HttpRules;
}

/** An order to run an `exec` or `http` attempt. For `http`, the fields that describe a process are empty. */
export interface StartOrder {
  /** Identifies the attempt, in the form `<jobId>.<attempt>`. */
  readonly key: string;
  readonly jobId: string;
  readonly attempt: number;
  /** The attempt's fencing token: a 64-bit number, written in decimal. */
  readonly fencingToken: string;
  readonly workerId: string;
  /** The job's queue. */
  readonly queue?: string | undefined;
  readonly command: string;
  readonly args: readonly string[];
  /**
   * The job's environment variables. The command gets them in addition to those that it inherits from the guard
   * process that starts it.
   */
  readonly env: Readonly<Record<string, string>>;
  /**
   * The agent's `--keep-env`: further variables that the command inherits if it runs as another user. Only a guard that
   * lists `keepEnv` in its `welcome` message supports this field.
   */
  readonly keepEnv?: readonly string[];
  /** The working directory. Empty means the attempt's own directory. */
  readonly cwd: string;
  /** The command's standard input in base64. */
  readonly stdin: string;
  /** The user to run as. Empty means the agent's user. */
  readonly user: string;
  /** How long the attempt may run before it is stopped. 0 means no limit. */
  readonly timeoutMs: number;
  /** When the command is stopped, it gets SIGTERM first and SIGKILL this much later. */
  readonly killGraceMs: number;
  /**
   * The attempt is killed when this much time has passed since the agent sent its last acknowledged heartbeat. 0 means
   * no limit.
   */
  readonly leaseMs: number;
  /** The resource limits of the command's process. */
  readonly limits?: ExecLimits;
  /** The memory that the job has reserved. When memory runs out, only its use beyond that counts against it. */
  readonly reservedMemoryBytes?: number;
  /** Absolute paths of the allowed commands. If absent, any command may run. */
  readonly allowCommands?: readonly string[];
  /**
   * If true, the job's environment and working directory take effect only after the switch from root to the job's user.
   * Otherwise a variable such as LD_PRELOAD could run the job's code as root. See `guard/execution/confinement.ts`.
   */
  readonly confined?: boolean;
  /** Parent of the working directories of attempts that run as another user. Default: a temporary directory. */
  readonly workDirectory?: string;
  /** True if the agent has already created the working directory and put the job's files into it. */
  readonly prepared?: boolean;
  /** The path of each secret's file, by environment variable or HTTP header name. */
  readonly secretFiles?: Readonly<Record<string, string>>;
  /**
   * Secret values, in base64, that must be masked in the command's output or the HTTP response. The secrets in
   * `secretFiles` are masked as well.
   */
  readonly hidden?: readonly string[];
  /** For a workflow step: the results of earlier steps, by step name. */
  readonly results?: Readonly<Record<string, string>>;
  /** The content of the file `$SYNOD_WEBHOOK_BODY`, in base64. */
  readonly webhookBody?: string;
  /** The HTTP request to send instead of starting a process. */
  readonly request?: RequestOrder;
  /** The container to run the command in. */
  readonly container?: ContainerOrder;
  /** Set if the cluster has a value store. */
  readonly values?: ValuesOrder;
}

/** What an attempt has to do with the value store. Only the agent talks to the store. */
export interface ValuesOrder {
  /** A larger result goes to the store. */
  readonly inlineResultBytes: number;
  /** Set if a stored result also stays in the report, provided that it fits. Needs the feature `resultCopies`. */
  readonly copiesResult?: true;
  /** The paths of the command's outputs. */
  readonly outputs: readonly string[];
  /** True if the agent has created the attempt's directories, and has filled `$SYNOD_INPUTS` and `$SYNOD_RESULTS`. */
  readonly hasInputs: boolean;
}

/** What the agent must store before it may report that an attempt has succeeded. */
export interface ValuesToStore {
  /** The paths of the command's outputs. */
  readonly outputs: readonly string[];
  /** True if the result goes to the store. It is the ending's `result`, or else the attempt's `largeResultFile`. */
  readonly storesResult: boolean;
  /** As in {@link ValuesOrder}. */
  readonly copiesResult?: true;
  /** The message to report with the success. */
  readonly message: string;
  /** The command's working directory, if that is not in the attempt's own. */
  readonly cwd?: string;
  /** The container's working directory, relative to the attempt's own. */
  readonly subdirectory?: string;
  /** The user that ran the command, if that is not the agent's own. */
  readonly user?: HostUser;
}

/** How and why an attempt is to be ended. */
export interface StopOrder {
  readonly outcome: 'cancelled' | 'failed' | 'lost' | 'timedOut';
  readonly message: string;
  /** If true, the processes get SIGKILL at once, without a SIGTERM and a grace period first. */
  readonly immediate: boolean;
  /** Set if the host is stopping. The guard ignores this, but an upload that is cut short reports it. */
  readonly causedByHost?: true;
}

export type EndOutcome = 'succeeded' | 'failed' | 'timedOut' | 'cancelled' | 'lost';

/** How an attempt ended. By the time this is sent, its process group is gone and its files are complete. */
export interface AttemptEnding {
  readonly outcome: EndOutcome;
  /** The command's exit code. Null if the command was killed by a signal or never ran. */
  readonly exitCode: number | null;
  /** The signal that killed the command, or an empty string. */
  readonly signal: string;
  readonly message: string;
  /** When the attempt started, as Unix time in milliseconds. Null if it never started. */
  readonly startedAtMs: number | null;
  readonly finishedAtMs: number;
  /**
   * The attempt's result, in base64: the HTTP response, or what the command wrote to the file named by `$SYNOD_RESULT`.
   */
  readonly result?: string;
  /** Whether a secret was masked in the result. Set if the job has secrets. */
  readonly resultMasked?: boolean;
  /** Set if a request failed, and the job should run again after this time without using up a try. */
  readonly snoozeMs?: number;
  /** Set if the attempt was lost because of a problem with the worker's host, rather than with the job. */
  readonly errorType?: HostFault;
  /** Set if the host or its engine stopped the attempt or couldn't start it, so that the loss should not count. */
  readonly causedByHost?: true;
  /** Set if the host's problem is the container engine's. Jobs without an image are then not affected. */
  readonly engineProblem?: string;
  /** The trial container that showed the engine's problem. The problem lasts until such a container starts. */
  readonly failedTrial?: Trial;
  /** Set if the attempt's container didn't start although a trial container did, so the worker may take more work. */
  readonly passedTrial?: true;
  /** The digest of the container's image. */
  readonly imageDigest?: string;
  /** The last bytes of stdout or stderr, in base64. Set only for a stream that could not be fully written to disk. */
  readonly tails?: { readonly stdout?: string; readonly stderr?: string };
  /** Set if the attempt has succeeded, but counts as lost unless the agent stores these values. */
  readonly toStore?: ValuesToStore;
}

/**
 * How a problem with the worker's host ended an attempt. With `notStarted`, the command certainly never ran. With
 * `hostFailed`, it may have run. With `notSent`, an HTTP request certainly did not get past the host's proxy.
 */
export type HostFault = 'notStarted' | 'hostFailed' | 'notSent';

/** Describes the process that runs an attempt. The same data is stored in the attempt's `started.json` file. */
export interface AttemptProcess {
  readonly key: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly leaseMs: number;
  /** The job's queue. A guard of an earlier version doesn't record it. */
  readonly queue?: string | undefined;
  /**
   * The process id, which is also the id of its process group. 0 for an HTTP job, which has no process, and for a
   * container whose processes can't be signalled from this host.
   */
  readonly pid: number;
  /** Distinguishes the process from a later process with the same pid. See `ProcessIdentity`. */
  readonly identity: string;
  readonly startedAtMs: number;
  /** The directory of the process's cgroup, if it has one. */
  readonly cgroup?: string;
  /** The digest of the container's image. */
  readonly imageDigest?: string;
}

/**
 * The current state of an attempt, as the guard (the process that runs the jobs) reports it. `process` is null until
 * the attempt has started successfully.
 */
export interface AttemptSnapshot {
  readonly key: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly leaseMs: number;
  readonly process: AttemptProcess | null;
  readonly ending: AttemptEnding | null;
}

/**
 * How to reach the coordinators. If the agent dies, its guard (the process that runs the jobs) uses these details to
 * report to the coordinators directly.
 */
export interface ReportTarget {
  readonly addresses: readonly string[];
  readonly security: Readonly<Record<string, string | boolean>>;
  /**
   * The worker's description. If the agent has died, the guard process opens a session with a coordinator itself and
   * sends this description.
   */
  readonly worker: {
    readonly labels: Readonly<Record<string, string>>;
    readonly capacity: number;
    readonly version: string;
    readonly host: string;
  };
}

export type AgentMessage =
  /**
   * The agent's first message to its guard (the process that runs the jobs). The guard answers with `welcome`, and
   * disconnects any older agent process.
   */
  | {
      readonly type: 'hello';
      readonly version: number;
      readonly workerId: string;
      readonly incarnation: number;
      readonly target: ReportTarget;
    }
  | { readonly type: 'target'; readonly target: ReportTarget }
  /** Starts an attempt. Sending this message twice for the same attempt is harmless. */
  | { readonly type: 'start'; readonly order: StartOrder; readonly heardAtMs: number }
  | { readonly type: 'stop'; readonly key: string; readonly stop: StopOrder }
  /**
   * Says that the cluster has acknowledged a heartbeat, which extends the leases of the running attempts. The leases
   * now count from `heardAtMs`: when that heartbeat was sent, in milliseconds since the host booted.
   */
  | { readonly type: 'heard'; readonly heardAtMs: number }
  /** The agent has saved the results of these attempts to disk, so the guard no longer needs to keep them. */
  | { readonly type: 'forget'; readonly keys: readonly string[] }
  /** The agent is stopping permanently: kill all attempts and exit without waiting for another agent. */
  | { readonly type: 'retire' };

export type GuardMessage =
  | {
      readonly type: 'welcome';
      readonly version: number;
      readonly pid: number;
      readonly attempts: readonly AttemptSnapshot[];
      /** See {@link GUARD_FEATURES}. A guard that is too old may omit this field. */
      readonly features?: readonly string[];
    }
  | { readonly type: 'started'; readonly process: AttemptProcess }
  | { readonly type: 'ended'; readonly key: string; readonly ending: AttemptEnding }
  | { readonly type: 'refused'; readonly code: 'version' | 'outdated' | 'malformed'; readonly message: string };

export function encodeLine(message: AgentMessage | GuardMessage): string {
  return `${JSON.stringify(message)}\n`;
}

/** The most characters of endings in a `welcome`. The rest of its line is left for 10,000 attempts without endings. */
const MAX_WELCOME_ENDINGS_CHARACTERS = 2 * 1024 * 1024;

/**
 * Returns the messages with which a guard answers `hello`. Endings can hold results, so those that don't fit the
 * `welcome` follow as `ended` messages, as if their attempts had ended a moment later.
 */
export function welcomeMessages(pid: number, snapshots: readonly AttemptSnapshot[]): GuardMessage[] {
  const later: GuardMessage[] = [];
  let characters = 0;
  const attempts = snapshots.map((snapshot) => {
    const { key, ending } = snapshot;
    if (ending === null) return snapshot;
    characters += JSON.stringify(ending).length;
    if (characters <= MAX_WELCOME_ENDINGS_CHARACTERS) return snapshot;
    later.push({ type: 'ended', key, ending });
    return { ...snapshot, ending: null };
  });
  return [{ type: 'welcome', version: GUARD_PROTOCOL_VERSION, pid, attempts, features: GUARD_FEATURES }, ...later];
}

/** Cuts a byte stream into lines. Throws RangeError when a line exceeds `maxLineBytes`. */
export class LineReader {
  #pieces: Buffer[] = [];
  #bytes = 0;

  constructor(private readonly maxLineBytes = MAX_LINE_BYTES) {}

  push(chunk: Buffer): string[] {
    const lines: string[] = [];
    let from = 0;
    for (let at = chunk.indexOf(10); at !== -1; at = chunk.indexOf(10, from)) {
      this.#pieces.push(chunk.subarray(from, at));
      lines.push(Buffer.concat(this.#pieces).toString('utf8'));
      this.#pieces = [];
      this.#bytes = 0;
      from = at + 1;
    }
    this.#pieces.push(chunk.subarray(from));
    this.#bytes += chunk.length - from;
    if (this.#bytes > this.maxLineBytes) throw new RangeError(`a line of more than ${this.maxLineBytes} bytes`);
    return lines;
  }
}
