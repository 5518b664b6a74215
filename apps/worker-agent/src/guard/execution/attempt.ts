import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { AttemptDirectory } from '../../shared/storage/data-directory.js';
import type {
  AttemptEnding,
  AttemptProcess,
  AttemptSnapshot,
  StartOrder,
  StopOrder,
} from '../../shared/protocol/guard-protocol.js';
import { messageOf } from '../../shared/platform/platform.js';
import { familyMark } from '../../shared/execution/process-family.js';
import type { AttemptHost, StartedProcess } from './attempt-host.js';
import { AttemptProcesses } from './attempt-processes.js';
import type { Containment } from '../../shared/resources/cgroups.js';
import type { AttemptListener, GuardedWork } from './guarded-work.js';
import type { LaunchRefused } from './launch.js';
import { joinMessages } from '../../shared/output/append-note.js';
import { withMemoryKill } from './memory-kills.js';
import type { OutputLoss } from '../output/output-file.js';
import type { LeftResult } from '../../shared/execution/result-files.js';
import { withPendingValues } from './pending-values.js';

export interface AttemptModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly host: AttemptHost;
}

/**
 * The time that a service manager such as systemd may need to signal all processes of a service that it is stopping.
 */
export const UNIT_STOP_MS = 2_000;

/**
 * A command may answer a service manager's SIGTERM with status 0 just before this process gets its own signal. So a
 * success is reported this much later. Short commands are exempt, because the delay would lower their throughput.
 */
export const SUCCESS_DELAY_MS = 100;
const SHORT_COMMAND_MS = 2_000;

/** The signals that service managers stop a service with, and the matching shell exit statuses (128 + signal). */
const STOP_SIGNALS: ReadonlySet<unknown> = new Set(['SIGTERM', 'SIGINT', 'SIGHUP', 143, 130, 129]);

/** How the command ended. */
interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The time of the exit on the monotonic clock. */
  readonly atMs: number;
}

/**
 * Whether the command seems to have died of a stop signal. If a service manager such as systemd is stopping the whole
 * service, this process will shortly get a stop signal or stop request too.
 */
function isInDoubt({ code, signal }: Exit): boolean {
  return STOP_SIGNALS.has(signal ?? code);
}

/**
 * Adds the content of the command's result file to the attempt's final report. If the file can't be read, a successful
 * attempt is reported as failed, so that later workflow steps don't run without the result. When the worker's host
 * caused the read error, the attempt is reported as lost instead.
 */
export function withResult(ending: AttemptEnding, left: LeftResult): AttemptEnding {
  if ('result' in left) {
    const { result, resultMasked } = left;
    const complete = result === '' ? ending : { ...ending, result };
    return resultMasked === undefined ? complete : { ...complete, resultMasked };
  }
  return ending.outcome === 'succeeded'
    ? { ...ending, outcome: left.byHost ? 'lost' : 'failed', exitCode: null, message: left.problem }
    : ending;
}

/**
 * Adds a note about lost output to the attempt's final report. The outcome stays the same, because lost output is no
 * reason to run a command again.
 */
export function withLosses(ending: AttemptEnding, losses: readonly OutputLoss[]): AttemptEnding {
  if (losses.length === 0) return ending;
  const notes = losses.map(({ stream, cause }) => `a part of its ${stream} is lost (${cause})`);
  return {
    ...ending,
    message: joinMessages(ending.message, ...notes),
    tails: Object.fromEntries(losses.map(({ stream, tail }) => [stream, tail.toString('base64')])),
  };
}

/**
 * Runs one attempt of a command job. The listener is told that the attempt has ended only when all its processes are
 * gone, its output is on disk, and `ended.json` is written. Telling it earlier would be unsafe, because the job may
 * then start on another worker. As an exception, a command that exits by itself may leave daemons running.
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
   * Set only while `#awaitStopSignal` waits, after the command's exit, to learn whether the whole service is being
   * stopped. Calling this function ends that wait.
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
      // Running the attempt failed unexpectedly, for example because the disk was full. Kill its processes before
      // reporting it as lost.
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
   * Stops the attempt. The first call determines the attempt's outcome, and later calls can only make the stop faster.
   * If the command has already exited, only its leftover processes are stopped, and its exit status normally determines
   * the outcome. The exception is an exit that a service manager such as systemd may have caused: then `order`
   * determines the outcome.
   */
  stop(order: StopOrder): void {
    if (this.ended) return;
    if (this.#exit === undefined || (!this.#unitStops && isInDoubt(this.#exit))) this.#stop ??= order;
    this.#onStopSignal?.();
    if (order.immediate) {
      this.#processes?.kill();
      this.#contained?.kill();
    } else {
      this.#processes?.terminate();
    }
  }

  /**
   * Called when this process, which supervises the command, receives a stop signal. A service manager such as systemd
   * signals every process of a service, so the command probably got the signal too. From now on the attempt
   * is lost whatever its status, because a command that tidies up after SIGTERM may exit with 0 although it is half
   * done. SIGHUP doesn't stop the service, so it has that effect only for the next `UNIT_STOP_MS`.
   */
  unitStops(signal: NodeJS.Signals): void {
    const exit = this.#exit;
    // A command that ended by itself well before the signal keeps its outcome while its leftovers are stopped.
    if (exit !== undefined && !isInDoubt(exit) && this.modules.clock.monotonicMs() > exit.atMs + UNIT_STOP_MS) return;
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
        this.#exit = { code, signal, atMs: this.modules.clock.monotonicMs() };
        this.#timeout?.();
        this.#processes?.commandEnded();
        resolve(this.#exit);
      });
    });
    const { host, clock, timers } = this.modules;
    const family = { leader: launched.pid, mark: familyMark(this.files.root) };
    const processes = new AttemptProcesses(family, this.order.killGraceMs, { clock, timers, signals: host.signals });
    this.#processes = processes;
    this.#contained = launched.contained;
    const outputs = host.keepOutput(launched, this.files);
    this.#announce(launched.pid);
    const startedAtMs = clock.monotonicMs();
    const how = await exit;
    await processes.gone;
    const memoryKill = launched.contained?.memoryKill();
    if (processes.includesDaemons) await launched.contained?.end();
    else launched.contained?.release();
    const taking = launched.takeResult?.() ?? { result: '' };
    launched.tidy?.();
    for (const output of outputs) output.finish();
    await Promise.all(outputs.map((output) => output.closed));
    const left = await taking;
    const finishedAtMs = this.modules.clock.wallMs();
    if (isInDoubt(how)) await this.#awaitStopSignal(UNIT_STOP_MS);
    else if (how.code === 0 && how.atMs - startedAtMs > SHORT_COMMAND_MS) await this.#awaitStopSignal(SUCCESS_DELAY_MS);
    const losses = outputs.flatMap(({ loss }) => loss ?? []);
    let ending = withLosses(withResult(this.#ended(how, finishedAtMs), left), losses);
    if (memoryKill !== undefined) ending = await withMemoryKill(ending, memoryKill, this.files.root);
    return withPendingValues(ending, this.order, left, launched.outputPlace);
  }

  /**
   * After the command has exited, waits briefly to learn whether a service manager such as systemd caused the exit. A
   * service manager signals the processes of a service one by one, so the command may get its signal before this
   * process does. If a stop signal or stop request arrives during the wait, the command counts as stopped.
   */
  async #awaitStopSignal(waitMs: number): Promise<void> {
    if (this.#stop !== undefined || this.#unitStops) return;
    await new Promise<void>((resolve) => {
      const cancel = this.modules.timers.after(waitMs, resolve);
      this.#onStopSignal = () => {
        cancel();
        resolve();
      };
    });
    this.#onStopSignal = undefined;
  }

  #announce(pid: number): void {
    const { key, jobId, attempt, fencingToken, leaseMs, queue, timeoutMs } = this.order;
    const startedAtMs = this.modules.clock.wallMs();
    const identity = this.modules.host.identity(pid);
    const cgroup = this.#contained?.path;
    const named = cgroup === undefined ? {} : { cgroup };
    this.#process = { key, jobId, attempt, fencingToken, leaseMs, queue, pid, identity, startedAtMs, ...named };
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
    if (this.#unitStops) return { outcome: 'lost', message: 'its host stopped it', causedByHost: true, ...facts };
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
