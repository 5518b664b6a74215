import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { AttemptDirectory } from '../storage/data-directory.js';
import type { AttemptEnding, AttemptProcess, AttemptSnapshot, StartOrder, StopOrder } from '../guard/guard-protocol.js';
import { messageOf } from '../platform/platform.js';
import { familyMark } from './process-family.js';
import type { AttemptHost, StartedProcess } from './attempt-host.js';
import { AttemptProcesses } from './attempt-processes.js';
import type { Containment } from '../resources/cgroups.js';
import type { AttemptListener, GuardedWork } from './guarded-work.js';
import type { LaunchRefused } from './launch.js';
import type { OutputLoss } from '../output/output-file.js';
import type { LeftResult } from './result-files.js';

export interface AttemptModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly host: AttemptHost;
}

/** How long a service manager may take to signal every process of a unit that it stops. */
const UNIT_STOP_MS = 2_000;

/** The signals that service managers stop a service with, and the matching shell exit statuses (128 + signal). */
const STOP_SIGNALS: ReadonlySet<unknown> = new Set(['SIGTERM', 'SIGINT', 'SIGHUP', 143, 130, 129]);

/** How the command ended. */
interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/**
 * Whether a service manager such as systemd may have caused this exit by stopping the whole service. If it did, the
 * guard will shortly get a signal or a stop order. `unitStops` is true if the guard has already received a stop signal.
 */
function isInDoubt({ code, signal }: Exit, unitStops: boolean): boolean {
  return unitStops ? code === 0 : STOP_SIGNALS.has(signal ?? code);
}

/**
 * Adds the command's result to the ending. An unreadable result turns a success into a failure or loss, because later
 * steps would otherwise run without it.
 */
function withResult(ending: AttemptEnding, left: LeftResult): AttemptEnding {
  if ('result' in left) return left.result === '' ? ending : { ...ending, result: left.result };
  return ending.outcome === 'succeeded'
    ? { ...ending, outcome: left.byHost ? 'lost' : 'failed', exitCode: null, message: left.problem }
    : ending;
}

/** Notes lost output in the ending. The outcome stays the same: lost output is no reason to run a command again. */
function withLosses(ending: AttemptEnding, losses: readonly OutputLoss[]): AttemptEnding {
  if (losses.length === 0) return ending;
  const notes = losses.map(({ stream, cause }) => `a part of its ${stream} is lost (${cause})`);
  return {
    ...ending,
    message: [ending.message, ...notes].filter((part) => part !== '').join('; '),
    tails: Object.fromEntries(losses.map(({ stream, tail }) => [stream, tail.toString('base64')])),
  };
}

/**
 * Runs one command attempt. It counts as ended only when all its processes are gone (except daemons, if the command
 * exited by itself), its output is on disk and `ended.json` is written. The listener is notified only then, because
 * from that moment the job may run elsewhere.
 */
export class GuardedAttempt implements GuardedWork {
  #process: AttemptProcess | null = null;
  #ending: AttemptEnding | null = null;
  #processes: AttemptProcesses | undefined;
  #contained: Containment | undefined;
  #stop: StopOrder | undefined;
  #exit: Exit | undefined;
  #unitStops = false;
  #hungUpUntilMs = -Infinity;
  /**
   * Set while the command has exited and the guard waits to see whether a stop order or signal follows. Ends that wait.
   */
  #onStopSignal: (() => void) | undefined;
  #timeout: CancelTimer | undefined;
  #resolveEnded: () => void = () => undefined;

  /** Resolves when the attempt has ended. */
  readonly untilEnded = new Promise<void>((resolve) => (this.#resolveEnded = resolve));

  constructor(
    readonly order: StartOrder,
    readonly files: AttemptDirectory,
    readonly modules: AttemptModules,
    readonly listener: AttemptListener,
  ) {}

  get ended(): boolean {
    return this.#ending !== null;
  }

  snapshot(): AttemptSnapshot {
    const { key, jobId, attempt, fencingToken, leaseMs } = this.order;
    return { key, jobId, attempt, fencingToken, leaseMs, process: this.#process, ending: this.#ending };
  }

  /** Resolves when the attempt has ended; never rejects. */
  async run(): Promise<void> {
    let ending: AttemptEnding;
    try {
      const launched = this.#stop === undefined ? await this.#launch() : undefined;
      if (launched === undefined) ending = this.#endingWithoutExit({ outcome: 'lost', exitCode: null, message: '' });
      else if (launched.kind === 'refused') ending = this.#endingWithoutExit(launched);
      else ending = await this.#watch(launched);
    } catch (error) {
      // For example, the disk was full when `started.json` was written. Kill the processes before reporting.
      this.#processes?.kill();
      await this.#processes?.gone;
      await this.#contained?.end();
      const message = `the guard failed: ${messageOf(error)}`;
      ending = this.#endingWithoutExit({ outcome: 'lost', exitCode: null, message, errorType: 'hostFailed' });
    }
    this.#ending = ending;
    this.#saveEnding(ending);
    this.listener.ended(this.order.key, ending);
    this.#resolveEnded();
  }

  /**
   * Stops the attempt. The first order determines the outcome; a later order can only speed up the stop. If the command
   * has already exited, its own outcome stands (unless a service manager may have caused the exit), and only its
   * leftover processes are stopped.
   */
  stop(order: StopOrder): void {
    if (this.ended) return;
    if (this.#exit === undefined || isInDoubt(this.#exit, this.#unitStops)) this.#stop ??= order;
    this.#onStopSignal?.();
    if (order.immediate) {
      this.#processes?.kill();
      this.#contained?.kill();
    } else {
      this.#processes?.terminate();
    }
  }

  /**
   * Called when the guard receives a stop signal. The command probably received it too, so if the command now fails,
   * the attempt counts as lost instead of failed. After SIGHUP this applies only for `UNIT_STOP_MS`, because agent and
   * guard keep running.
   */
  unitStops(signal: NodeJS.Signals): void {
    if (signal === 'SIGHUP' && this.#exit === undefined) {
      this.#hungUpUntilMs = this.modules.clock.monotonicMs() + UNIT_STOP_MS;
      return;
    }
    this.#unitStops = true;
    this.#onStopSignal?.();
  }

  #launch(): Promise<StartedProcess | LaunchRefused> {
    return this.modules.host.launch(this.order, this.files);
  }

  async #watch(launched: StartedProcess): Promise<AttemptEnding> {
    const exit = new Promise<Exit>((resolve) => {
      launched.child.once('exit', (code, signal) => {
        if (signal === 'SIGKILL') this.listener.killed();
        this.#unitStops ||= this.modules.clock.monotonicMs() < this.#hungUpUntilMs;
        this.#exit = { code, signal };
        this.#timeout?.();
        this.#processes?.commandEnded();
        resolve(this.#exit);
      });
    });
    const { host } = this.modules;
    const family = { leader: launched.pid, mark: familyMark(this.files.root) };
    const processes = new AttemptProcesses(family, this.order.killGraceMs, { ...this.modules, signals: host.signals });
    this.#processes = processes;
    this.#contained = launched.contained;
    const outputs = host.keepOutput(launched, this.files);
    this.#announce(launched.pid);
    const how = await exit;
    await processes.gone;
    if (processes.includesDaemons) await launched.contained?.end();
    else launched.contained?.release();
    const left = launched.takeResult?.() ?? { result: '' };
    launched.tidy?.();
    for (const output of outputs) output.finish();
    await Promise.all(outputs.map((output) => output.closed));
    const finishedAtMs = this.modules.clock.wallMs();
    await this.#awaitStopSignal(how);
    const losses = outputs.flatMap(({ loss }) => loss ?? []);
    return withLosses(withResult(this.#ended(how, finishedAtMs), left), losses);
  }

  /**
   * Waits briefly to learn whether a service manager caused the exit. When it stops the service, it signals the agent,
   * the guard and the commands one by one, and the command may be first. If the guard then gets a signal or a stop
   * order, the command was stopped and didn't fail.
   */
  async #awaitStopSignal(exit: Exit): Promise<void> {
    if (this.#stop !== undefined || !isInDoubt(exit, this.#unitStops)) return;
    await new Promise<void>((resolve) => {
      const cancel = this.modules.timers.after(UNIT_STOP_MS, resolve);
      this.#onStopSignal = () => {
        cancel();
        resolve();
      };
    });
    this.#onStopSignal = undefined;
  }

  #announce(pid: number): void {
    const { key, jobId, attempt, fencingToken, leaseMs, timeoutMs } = this.order;
    const startedAtMs = this.modules.clock.wallMs();
    const identity = this.modules.host.identity(pid);
    const cgroup = this.#contained?.path;
    const named = cgroup === undefined ? {} : { cgroup };
    this.#process = { key, jobId, attempt, fencingToken, leaseMs, pid, identity, startedAtMs, ...named };
    this.modules.host.writeFile(this.files.startedFile, this.#process);
    // An order to stop may have come while the command was being started.
    if (this.#stop !== undefined) this.stop(this.#stop);
    if (timeoutMs > 0) {
      const message = `it ran longer than ${timeoutMs} ms`;
      this.#timeout = this.modules.timers.after(timeoutMs, () =>
        this.stop({ outcome: 'timedOut', message, immediate: false }),
      );
    }
    this.listener.started(this.#process);
  }

  #ended({ code, signal }: Exit, finishedAtMs: number): AttemptEnding {
    const facts = {
      exitCode: code,
      signal: signal ?? '',
      startedAtMs: this.#process?.startedAtMs ?? null,
      finishedAtMs,
    };
    if (this.#stop !== undefined) return { outcome: this.#stop.outcome, message: this.#stop.message, ...facts };
    if (this.#unitStops && code !== 0) return { outcome: 'lost', message: 'its host stopped it', ...facts };
    if (signal !== null) return { outcome: 'failed', message: `ended by ${signal}`, ...facts };
    if (code !== 0) return { outcome: 'failed', message: `exit status ${code}`, ...facts };
    return { outcome: 'succeeded', message: '', ...facts };
  }

  #endingWithoutExit(why: Pick<AttemptEnding, 'outcome' | 'exitCode' | 'message' | 'errorType'>): AttemptEnding {
    const { outcome, message } = this.#stop ?? why;
    const finishedAtMs = this.modules.clock.wallMs();
    const startedAtMs = this.#process?.startedAtMs ?? null;
    return {
      outcome,
      message,
      exitCode: this.#stop === undefined ? why.exitCode : null,
      signal: '',
      startedAtMs,
      finishedAtMs,
      ...(this.#stop === undefined && why.errorType !== undefined ? { errorType: why.errorType } : {}),
    };
  }

  #saveEnding(ending: AttemptEnding): void {
    try {
      this.modules.host.writeFile(this.files.endedFile, ending);
    } catch (error) {
      this.modules.log.error({ key: this.order.key, error: messageOf(error) }, 'an ending could not be written');
    }
  }
}
