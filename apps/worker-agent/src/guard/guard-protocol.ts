import type { ExecLimits } from '@synod/jobs';

/**
 * The version of the protocol between the agent and its guard, the helper process that runs the jobs. They exchange
 * JSON objects, one per line, over a unix socket. The guard keeps running while the agent is upgraded, so the two may
 * be from different releases. They therefore check this version in their first message.
 */
export const GUARD_PROTOCOL_VERSION = 1;

/** A longer line closes the connection. The limit leaves room for a job's stdin (256 KiB) and environment. */
export const MAX_LINE_BYTES = 16 * 1024 * 1024;

/** The features added since the protocol's first version. The guard announces them in `welcome`. */
export const GUARD_FEATURES = ['http', 'limits', 'secrets', 'results'] as const;
export type GuardFeature = (typeof GUARD_FEATURES)[number];

/** Restricts which networks HTTP tasks may reach. */
export interface HttpRules {
  /**
   * Whether to follow redirects into private networks. Default false, so that a remote server can't make a job call
   * internal services.
   */
  readonly privateRedirects: boolean;
  /** Refuse private networks even for the job's own URL. Default false, since calling internal services is common. */
  readonly forbidPrivate: boolean;
}

/** The request of an `http` attempt. */
export interface RequestOrder {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The request body in base64. */
  readonly body: string;
  readonly expectedStatuses: readonly { readonly from: number; readonly to: number }[];
  readonly requestTimeoutMs: number;
  readonly maxRedirects: number;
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
  readonly command: string;
  readonly args: readonly string[];
  /** The task's variables, which are added to the guard's own environment. */
  readonly env: Readonly<Record<string, string>>;
  /** The working directory. Empty means the attempt's own directory. */
  readonly cwd: string;
  /** The command's standard input in base64. */
  readonly stdin: string;
  /** The user to run as. Empty means the agent's user. */
  readonly user: string;
  /** How long the attempt may run before it is stopped. 0 means no limit. */
  readonly timeoutMs: number;
  /** The time between SIGTERM and SIGKILL. */
  readonly killGraceMs: number;
  /**
   * The attempt is killed when this much time has passed since the agent sent its last acknowledged heartbeat. 0 means
   * no limit.
   */
  readonly leaseMs: number;
  /** Resource limits of the process. Requires the guard feature `limits`. */
  readonly limits?: ExecLimits;
  /** Absolute paths of the allowed commands. If absent, any command may run. */
  readonly allowCommands?: readonly string[];
  /**
   * If true, the job's environment and working directory take effect only after the switch from root to the job's user.
   * Otherwise a variable such as LD_PRELOAD could run the job's code as root. See `execution/confinement.ts`.
   */
  readonly confined?: boolean;
  /** Parent of the working directories of attempts that run as another user. Default: a temporary directory. */
  readonly workDirectory?: string;
  /** The path of each secret's file, by variable or header name. Requires the guard feature `secrets`. */
  readonly secretFiles?: Readonly<Record<string, string>>;
  /**
   * Secret values, in base64, to mask in the command's output or HTTP response, in addition to those in `secretFiles`.
   */
  readonly hidden?: readonly string[];
  /** For a workflow step: the results of earlier steps, by step name. Requires the guard feature `results`. */
  readonly results?: Readonly<Record<string, string>>;
  /** The HTTP request to send instead of starting a process. Requires the guard feature `http`. */
  readonly request?: RequestOrder;
}

/** How and why an attempt is to be ended. */
export interface StopOrder {
  readonly outcome: 'cancelled' | 'lost' | 'timedOut';
  readonly message: string;
  /** SIGKILL at once, without grace. */
  readonly immediate: boolean;
}

export type EndOutcome = 'succeeded' | 'failed' | 'timedOut' | 'cancelled' | 'lost';

/** How an attempt ended. By the time this is sent, its process group is gone and its files are complete. */
export interface AttemptEnding {
  readonly outcome: EndOutcome;
  /** Null if a signal killed the command, or if it never ran. */
  readonly exitCode: number | null;
  /** The signal that killed the command, or an empty string. */
  readonly signal: string;
  readonly message: string;
  /** Unix time in milliseconds, or null if the attempt never started. */
  readonly startedAtMs: number | null;
  readonly finishedAtMs: number;
  /** The HTTP response, or the content of the command's `$SYNOD_RESULT`, in base64. */
  readonly result?: string;
  /** Set if the attempt was lost because of a problem with the worker's host, rather than with the job. */
  readonly errorType?: HostFault;
  /** The last bytes of stdout or stderr, in base64. Set only for a stream that could not be fully written to disk. */
  readonly tails?: { readonly stdout?: string; readonly stderr?: string };
}

/** `notStarted`: the command certainly never ran. `hostFailed`: the command may have run. */
export type HostFault = 'notStarted' | 'hostFailed';

/** The process of an attempt; also the content of its `started.json`. */
export interface AttemptProcess {
  readonly key: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly leaseMs: number;
  /** The id of both the process and its process group. 0 for an HTTP request. */
  readonly pid: number;
  /** Distinguishes the process from a later process with the same pid. See `ProcessIdentity`. */
  readonly identity: string;
  readonly startedAtMs: number;
  /** The directory of the process's cgroup, if it has one. */
  readonly cgroup?: string;
}

/** The guard's view of an attempt. `process` is null if the attempt has not started, or failed to start. */
export interface AttemptSnapshot {
  readonly key: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly leaseMs: number;
  readonly process: AttemptProcess | null;
  readonly ending: AttemptEnding | null;
}

/** The connection details with which the guard reports to the coordinators itself if its agent has died. */
export interface ReportTarget {
  readonly addresses: readonly string[];
  readonly security: Readonly<Record<string, string | boolean>>;
  /** The worker's description. The guard sends it when it opens a session with a coordinator in place of the agent. */
  readonly worker: {
    readonly labels: Readonly<Record<string, string>>;
    readonly capacity: number;
    readonly version: string;
    readonly host: string;
  };
}

export type AgentMessage =
  /** The first message. The guard answers with `welcome`, and closes the connection of any older agent process. */
  | {
      readonly type: 'hello';
      readonly version: number;
      readonly workerId: string;
      readonly incarnation: number;
      readonly target: ReportTarget;
    }
  | { readonly type: 'target'; readonly target: ReportTarget }
  /** Starts an attempt. Sending the same order twice is harmless. */
  | { readonly type: 'start'; readonly order: StartOrder; readonly heardAtMs: number }
  | { readonly type: 'stop'; readonly key: string; readonly stop: StopOrder }
  /**
   * Extends the attempts' leases, because the cluster has acknowledged a heartbeat. Leases now count from `heardAtMs`,
   * the time since boot at which that heartbeat was sent.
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
      /** The guard's {@link GUARD_FEATURES}. Guards of the first release don't send this field. */
      readonly features?: readonly string[];
    }
  | { readonly type: 'started'; readonly process: AttemptProcess }
  | { readonly type: 'ended'; readonly key: string; readonly ending: AttemptEnding }
  | { readonly type: 'refused'; readonly code: 'version' | 'outdated' | 'malformed'; readonly message: string };

export function encodeLine(message: AgentMessage | GuardMessage): string {
  return `${JSON.stringify(message)}\n`;
}

/** Cuts a byte stream into lines. Throws RangeError when a line exceeds {@link MAX_LINE_BYTES}. */
export class LineReader {
  #pieces: Buffer[] = [];
  #bytes = 0;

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
    if (this.#bytes > MAX_LINE_BYTES) throw new RangeError(`a line of more than ${MAX_LINE_BYTES} bytes`);
    return lines;
  }
}
