import { randomBytes } from 'node:crypto';
import { closeSync, mkdirSync, rmSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { proxyLoginsIn } from '@synod/outbound';
import { UNIT_STOP_MS, withLosses, withResult } from '../execution/attempt.js';
import type { AttemptListener, GuardedWork } from '../execution/guarded-work.js';
import type { ResultFiles } from '../../shared/execution/result-files.js';
import type {
  AttemptEnding,
  AttemptProcess,
  AttemptSnapshot,
  StopOrder,
} from '../../shared/protocol/guard-protocol.js';
import { withMemoryKill } from '../execution/memory-kills.js';
import { keepOutput, type OutputFile, type OutputLimits } from '../output/output-file.js';
import { messageOf } from '../../shared/platform/platform.js';
import { containerKillNote } from '../../shared/resources/memory-kills.js';
import { masked } from '../../shared/secrets/masker.js';
import { readSecrets } from '../secrets/secrets.js';
import { writeAttemptRecord, type AttemptDirectory } from '../../shared/storage/data-directory.js';
import { withPendingValues } from '../execution/pending-values.js';
import { removeHome } from '../../shared/containers/container-account.js';
import { createContainer, obtainImage, openUnlinked } from '../../shared/containers/container-creation.js';
import { lostToHost, outcomeOfError, outcomeOfExit, type Outcome } from './container-outcome.js';
import { checkContainerOrder, outputSubdirectory, planContainer } from '../../shared/containers/container-plan.js';
import type { ContainerPlan, ContainerStartOrder } from '../../shared/containers/container-plan.js';
import { ContainerRecord } from '../../shared/containers/container-record.js';
import { ContainerEngine } from '../../shared/containers/engine.js';
import { hasCode } from '../../shared/containers/errors.js';
import { readImagePasswd } from '../../shared/containers/image-accounts.js';
import { digestOf } from '../../shared/containers/image-names.js';
import { RunningContainer, type InitProcess } from './running-container.js';
import { checkHost, isRefusedStart } from './start-failure.js';

/**
 * A container that only its engine can kill is killed this much earlier than its lease demands. At most a third of the
 * lease is given up, so that a short lease still outlasts the time between two heartbeats.
 */
const ENGINE_KILL_BUDGET_MS = 3_000;

export interface ContainerModules {
  /** The environment of the engine's client. */
  readonly env: NodeJS.ProcessEnv;
  readonly limits: OutputLimits;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

export interface ContainerListener extends Omit<AttemptListener, 'killed'> {
  /** Stops the attempt, from within this call, if its lease has lapsed. */
  checkLease(): void;
}

/**
 * Runs one attempt of a job that has an image: pulls the image, creates the container, checks the lease and starts the
 * container. Once the start has been requested, the attempt ends only when the engine says that the container is gone,
 * because a start can succeed although its call failed.
 */
export class ContainerAttempt implements GuardedWork {
  readonly #engine: ContainerEngine;
  readonly #streams = { stdout: new PassThrough(), stderr: new PassThrough() };
  readonly #pull = new AbortController();
  #outputs: readonly OutputFile[] = [];
  #hidden: readonly Buffer[] = [];
  #imageDigest: string | undefined;
  #record: ContainerRecord | undefined;
  #results: ResultFiles | undefined;
  #container: RunningContainer | undefined;
  /** When the container started, as Unix time. Until its first process is seen, the time of the start request. */
  #startedAtMs: number | null = null;
  #process: AttemptProcess | null = null;
  #stop: StopOrder | undefined;
  #outcome: Outcome | undefined;
  #ending: AttemptEnding | null = null;
  #timeout: CancelTimer | undefined;
  #unitStopsUntilMs = Number.NEGATIVE_INFINITY;
  #resolveEnded: () => void = () => undefined;

  readonly untilEnded = new Promise<void>((resolve) => (this.#resolveEnded = resolve));

  constructor(
    readonly order: ContainerStartOrder,
    readonly files: AttemptDirectory,
    readonly modules: ContainerModules,
    readonly listener: ContainerListener,
  ) {
    this.#engine = new ContainerEngine(order.container.engine, modules);
  }

  get ended(): boolean {
    return this.#ending !== null;
  }

  get leaseLeadMs(): number {
    return this.#process?.pid === 0 ? Math.min(ENGINE_KILL_BUDGET_MS, Math.floor(this.order.leaseMs / 3)) : 0;
  }

  snapshot(): AttemptSnapshot {
    const { key, jobId, attempt, fencingToken, leaseMs } = this.order;
    return { key, jobId, attempt, fencingToken, leaseMs, process: this.#process, ending: this.#ending };
  }

  async run(): Promise<void> {
    const reached = await this.#execute().catch((error: unknown) =>
      outcomeOfError(error, this.#container !== undefined),
    );
    const outcome = this.#stop === undefined ? reached : this.#stoppedOutcome(this.#stop, reached);
    this.#outcome = outcome;
    this.#timeout?.();
    await this.#removeContainer(outcome);
    await removeHome(this.files.root).catch((error: unknown) => {
      this.modules.log.warn({ key: this.order.key, error: messageOf(error) }, 'a container’s home was not removed');
    });
    const ending = await this.#collect(outcome);
    this.#ending = ending;
    try {
      writeAttemptRecord(this.files.endedFile, ending);
    } catch (error) {
      this.modules.log.error({ key: this.order.key, error: messageOf(error) }, 'an ending could not be written');
    }
    this.listener.ended(this.order.key, ending);
    this.#resolveEnded();
  }

  stop(order: StopOrder): void {
    if (this.#outcome !== undefined) return;
    // A container that has ended keeps its own outcome, even if its time runs out while the engine restarts.
    if (!order.immediate && this.#container?.endedAtMs !== undefined) return;
    this.#stop ??= order;
    this.#pull.abort();
    if (order.immediate) this.#container?.kill();
    else this.#container?.terminate(this.order.killGraceMs);
  }

  /** The engine's client gets the service manager's signal too, and passes it on to the container. */
  unitStops(signal: NodeJS.Signals): void {
    const endedAtMs = this.#container?.endedAtMs;
    if (endedAtMs !== undefined && this.modules.clock.wallMs() > endedAtMs + UNIT_STOP_MS) return;
    const untilMs = signal === 'SIGHUP' ? this.modules.clock.monotonicMs() + UNIT_STOP_MS : Number.POSITIVE_INFINITY;
    this.#unitStopsUntilMs = Math.max(this.#unitStopsUntilMs, untilMs);
  }

  async #execute(): Promise<Outcome> {
    const { order, files, modules } = this;
    mkdirSync(files.root, { recursive: true, mode: 0o700 });
    // A cluster that was restored from a backup may run an attempt number again.
    rmSync(files.endedFile, { force: true });
    const { values: secrets, hidden } = await readSecrets(order);
    this.#hidden = hidden;
    const user = await checkContainerOrder(order, modules.log);
    this.#outputs = keepOutput(this.#streams, files.root, modules.limits, modules, hidden);
    const image = await obtainImage(this.#engine, order.container, this.#streams.stderr, this.#pull.signal);
    this.#imageDigest = digestOf(order.container.image, image);
    this.#pull.signal.throwIfAborted();
    const record = ContainerRecord.create(files.root, containerName(order.key), order.container.engine);
    this.#record = record;
    const readPasswd = () => readImagePasswd(this.#engine, image.id, order.container.labels);
    const plan = await planContainer(order, { files, record, image, user, secrets, readPasswd });
    await this.#create(plan, image.id);
    // The engines add proxy variables by themselves: Docker from its client's `config.json`, Podman from its own.
    this.#hide(proxyLoginsIn(await this.#engine.variables(record.name)));
    this.listener.checkLease();
    this.#pull.signal.throwIfAborted();
    this.#results = plan.results;
    const exit = await this.#start(record).untilExited();
    // The watchdog may have killed the container while this process was frozen.
    this.listener.checkLease();
    if (exit.state?.phase === 'created' && this.#process === null) {
      this.#startedAtMs = null;
      if (isRefusedStart(exit.client)) return this.#judgeRefusal(outcomeOfExit(exit, plan.program), image.id);
    }
    const outcome = outcomeOfExit(exit, plan.program);
    const wasStoppedByHost = outcome.outcome !== 'lost' && modules.clock.monotonicMs() < this.#unitStopsUntilMs;
    return wasStoppedByHost ? lostToHost('its host stopped it') : outcome;
  }

  async #create(plan: ContainerPlan, imageId: string): Promise<void> {
    try {
      await createContainer(this.#engine, plan, this.files.root);
    } catch (error) {
      const wasRefused = hasCode(error, 'containerRefused') || hasCode(error, 'engineFailed');
      if (wasRefused) await checkHost(this.#engine, this.order, imageId, this.files.root);
      throw error;
    }
  }

  /** Completes the outcome of a start that the engine refused. Throws `trialFailed` if the host is at fault. */
  async #judgeRefusal(outcome: Outcome, imageId: string): Promise<Outcome> {
    await checkHost(this.#engine, this.order, imageId, this.files.root);
    if (outcome.outcome !== 'lost') return outcome;
    // The host starts other containers, so this loss counts against the job.
    return { outcome: 'lost', exitCode: null, message: outcome.message, errorType: 'notStarted', passedTrial: true };
  }

  #hide(values: readonly string[]): void {
    if (values.length === 0) return;
    this.#hidden = [...this.#hidden, ...values.map((value) => Buffer.from(value))];
    for (const output of this.#outputs) output.mask(this.#hidden);
  }

  #start(record: ContainerRecord): RunningContainer {
    const input = this.order.stdin;
    const stdin = input === '' ? undefined : openUnlinked(this.files.root, Buffer.from(input, 'base64'));
    try {
      const modules = { ...this.modules, engine: this.#engine };
      this.#container = new RunningContainer(record, { ...this.#streams, stdin }, modules, (it) => this.#announce(it));
      this.#startedAtMs = this.modules.clock.wallMs();
      return this.#container;
    } finally {
      if (stdin !== undefined) closeSync(stdin);
    }
  }

  #announce(init: InitProcess | undefined): void {
    const { key, jobId, attempt, fencingToken, leaseMs, queue, timeoutMs } = this.order;
    const startedAtMs = this.modules.clock.wallMs();
    const { pid = 0, identity = '-' } = init ?? {};
    this.#startedAtMs = startedAtMs;
    this.#process = {
      key,
      jobId,
      attempt,
      fencingToken,
      leaseMs,
      queue,
      pid,
      identity,
      startedAtMs,
      ...this.#digest(),
    };
    writeAttemptRecord(this.files.startedFile, this.#process);
    if (init === undefined) this.modules.log.info({ key }, 'only the engine can kill this container');
    if (timeoutMs > 0) {
      const stop = { outcome: 'timedOut', message: `it ran longer than ${timeoutMs} ms`, immediate: false } as const;
      this.#timeout = this.modules.timers.after(timeoutMs, () => this.stop(stop));
    }
    this.listener.started(this.#process);
  }

  #stoppedOutcome({ outcome, message }: StopOrder, reached: Outcome): Outcome {
    return { outcome, message, exitCode: this.#container === undefined ? null : reached.exitCode };
  }

  async #removeContainer({ engineProblem }: Outcome): Promise<void> {
    if (this.#container !== undefined) return this.#container.untilGone();
    if (this.#record === undefined) return;
    // Nobody asked for this container to start, and nobody can any more. If the engine can't remove it now, the
    // agent's sweep does that later.
    try {
      this.#record.revoke();
      if (engineProblem === undefined) await this.#engine.remove(this.#record.name);
      this.#record.delete();
    } catch (error) {
      this.modules.log.warn({ container: this.#record.name, error: messageOf(error) }, 'a container was not removed');
    }
  }

  /** Completes the attempt's output, and reads its result. */
  async #collect(outcome: Outcome): Promise<AttemptEnding> {
    for (const stream of Object.values(this.#streams)) stream.end();
    for (const output of this.#outputs) output.finish();
    await Promise.all(this.#outputs.map((output) => output.closed));
    // The engine's errors may quote a variable.
    const withoutSecrets = (text: string) => masked(Buffer.from(text), this.#hidden).toString();
    const ending: AttemptEnding = {
      ...outcome,
      message: withoutSecrets(outcome.message),
      ...(outcome.engineProblem === undefined ? {} : { engineProblem: withoutSecrets(outcome.engineProblem) }),
      signal: '',
      startedAtMs: this.#startedAtMs,
      finishedAtMs: this.modules.clock.wallMs(),
      ...this.#digest(),
    };
    const losses = this.#outputs.flatMap(({ loss }) => loss ?? []);
    const left = (await this.#results?.take(this.#hidden)) ?? { result: '' };
    const place = { subdirectory: outputSubdirectory(this.order) };
    let complete = withLosses(withResult(ending, left), losses);
    const limitBytes = this.order.container.engine.limits.includes('memory') ? this.order.limits?.memoryMaxBytes : 0;
    if (this.#container?.hasMemoryKill)
      complete = await withMemoryKill(complete, containerKillNote(limitBytes), this.files.root);
    return withPendingValues(complete, this.order, left, place);
  }

  #digest(): { readonly imageDigest?: string } {
    return this.#imageDigest === undefined ? {} : { imageDigest: this.#imageDigest };
  }
}

/** The random part keeps apart the containers of two clusters that share an engine and use the same job id. */
function containerName(key: string): string {
  return `synod-${key.replaceAll(/[^A-Za-z0-9]/g, '-')}-${randomBytes(4).toString('hex')}`;
}
