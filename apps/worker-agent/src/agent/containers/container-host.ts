import { assert, type CancelTimer, type Logger, type Timers } from '@synod/base';
import { ENGINE_PROBLEM_LABEL } from '@synod/jobs';
import type { ExecTask } from '@synod/jobs';
import { LABEL_VALUE_MAX_CHARACTERS, LABELS_MAX } from '@synod/wire/limits';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { messageOf } from '../../shared/platform/platform.js';
import { attemptKey } from '../../shared/storage/data-directory.js';
import type { ContainerOrder, EngineFacts, Trial } from '../../shared/protocol/container-order.js';
import type { ContainerRules } from '../config/container-rules.js';
import { hasRoom, isOutOfSpace } from './engine-storage.js';
import type { ContainerEngine, ListedContainer } from '../../shared/containers/engine.js';

/** How often an engine that answers is checked, and swept for containers that no attempt owns. */
export const CHECK_INTERVAL_MS = 5_000;
/** How often an engine that doesn't answer is tried again. */
export const RETRY_INTERVAL_MS = 1_000;

/** The names of the labels that tie a container to its cluster, worker and attempt. */
const LABELS = {
  cluster: 'synod.cluster',
  worker: 'synod.worker',
  incarnation: 'synod.incarnation',
  job: 'synod.job',
  attempt: 'synod.attempt',
} as const;

/** What a failed trial container keeps the worker from offering. */
type Offer = 'containers' | 'gpus';

interface FailedTrial {
  readonly trial: Trial;
  readonly cause: string;
}

export interface ContainerHostOptions {
  readonly workerId: string;
  readonly incarnation: number;
  readonly rules: ContainerRules;
}

export interface ContainerHostModules {
  readonly engine: Pick<ContainerEngine, 'facts' | 'list' | 'remove'>;
  /** Returns why the trial container can't start, or undefined if it has started. */
  readonly runTrial: (trial: Trial, order: Pick<ContainerOrder, 'engine' | 'labels'>) => Promise<string | undefined>;
  readonly timers: Timers;
  readonly log: Logger;
  /** Whether the attempt has been assigned to this agent and has not ended. */
  readonly isActive: (key: string) => boolean;
  /** Called when a problem appears or ends, and at the engine's first answer. */
  readonly onChange: () => void;
  readonly onFirstAnswer: () => void;
}

/**
 * The agent's view of its container engine. It tracks whether the engine answers and starts containers, builds the
 * guard's orders, and removes this worker's containers that belong to no attempt any more.
 */
export class ContainerHost {
  readonly #failedTrials = new Map<Offer, FailedTrial>();
  #facts: EngineFacts | undefined;
  #problem: string | undefined;
  #clusterId: string | undefined;
  #nextCheck: CancelTimer | undefined;
  #hasAnswered = false;
  #isChecking = false;
  #isStopped = false;

  constructor(
    readonly options: ContainerHostOptions,
    readonly modules: ContainerHostModules,
  ) {}

  /** Why this host can't run containers right now, or undefined if it can. */
  get problem(): string | undefined {
    if (this.#facts !== undefined) return this.#trialProblem('containers');
    const { kind } = this.options.rules.program;
    return this.#problem === undefined ? `${kind} has not answered yet` : `${kind} is unavailable: ${this.#problem}`;
  }

  /** Why this host's containers can't have GPUs right now, or undefined if nothing says so. */
  get gpuProblem(): string | undefined {
    return this.#trialProblem('gpus');
  }

  /** Returns the label that tells operators why the worker offers no containers or GPUs, if it fits beside `others`. */
  stateLabels(others: Readonly<Record<string, string>>): Record<string, string> {
    const problem = this.problem ?? this.gpuProblem;
    if (problem === undefined || Object.keys(others).length >= LABELS_MAX) return {};
    return { [ENGINE_PROBLEM_LABEL]: labelValue(problem) };
  }

  /** Resolves when the engine has been checked once, whatever the result. */
  start(): Promise<void> {
    return this.#check();
  }

  stop(): void {
    this.#isStopped = true;
    this.#nextCheck?.();
  }

  /** Called when a session opens. The sweep needs the cluster's id, so that it spares other clusters' containers. */
  welcomed(clusterId: string): void {
    if (clusterId === this.#clusterId) return;
    this.#clusterId = clusterId;
    void this.#check();
  }

  /** Marks the engine as unavailable until it has answered a check, or until the trial container starts. */
  failed(problem: string, trial?: Trial): void {
    if (trial !== undefined) return this.#trialFailed({ trial, cause: problem });
    const isNew = this.#facts !== undefined || this.#problem === undefined;
    this.#facts = undefined;
    if (!isNew) return;
    this.#problem = problem;
    this.modules.log.error({ problem }, 'the container engine is unavailable: no jobs with an image are taken');
    this.#notify();
  }

  /** Returns what the guard needs to run the task in a container. Call it only while there is no `problem`. */
  orderFor({ jobId, attempt }: StartOrder, task: ExecTask, gpus: readonly string[]): ContainerOrder {
    const { rules } = this.options;
    const { image, pull = 'missing', network = 'bridge', mounts = [], script } = task;
    assert(image !== undefined, 'only a task with an image gets a container');
    assert(this.#facts !== undefined, 'containers are ordered only while the engine answers');
    return {
      engine: { ...rules.program, ...this.#facts },
      image,
      pull,
      pullTimeoutMs: rules.pullTimeoutMs,
      ...(network === 'bridge' ? {} : { network }),
      mounts: mounts.map(({ source, target, readOnly = false }) => ({ source, target, readOnly })),
      allowMounts: rules.allowMounts,
      gpus,
      ...(script === undefined ? {} : { script }),
      labels: this.#labels(jobId, attempt),
    };
  }

  #labels(jobId: string, attempt: number): Record<string, string> {
    assert(this.#clusterId !== undefined, 'attempts are assigned only in a session');
    return {
      [LABELS.cluster]: this.#clusterId,
      [LABELS.worker]: this.options.workerId,
      [LABELS.incarnation]: String(this.options.incarnation),
      [LABELS.job]: jobId,
      [LABELS.attempt]: String(attempt),
    };
  }

  #trialProblem(offer: Offer): string | undefined {
    const cause = this.#failedTrials.get(offer)?.cause;
    const what = offer === 'gpus' ? 'containers with GPUs' : 'containers';
    return cause === undefined ? undefined : `${this.options.rules.program.kind} can't start ${what}: ${cause}`;
  }

  #trialFailed(failed: FailedTrial): void {
    const offer = failed.trial.gpus.length === 0 ? 'containers' : 'gpus';
    if (this.#failedTrials.has(offer)) return;
    this.#failedTrials.set(offer, failed);
    const fields = { problem: this.#trialProblem(offer), withdrawn: offer };
    this.modules.log.error(fields, 'a trial container does not start: the worker offers less until it does');
    this.#notify();
  }

  async #repeatTrials(): Promise<void> {
    for (const [offer, { trial }] of this.#failedTrials) {
      if (this.#facts === undefined || this.#clusterId === undefined) return;
      // Whoever repairs the engine may change its settings.
      const facts = await this.modules.engine.facts();
      const order = { engine: { ...this.options.rules.program, ...facts }, labels: this.#labels('trial', 1) };
      if ((await this.modules.runTrial(trial, order)) !== undefined) continue;
      this.#facts &&= facts;
      this.#failedTrials.delete(offer);
      this.modules.log.info({ offered: offer }, 'a trial container has started');
      this.#notify();
    }
  }

  #staysFull({ storageDirectory }: EngineFacts): boolean {
    return isOutOfSpace(this.#problem ?? '') && !hasRoom(storageDirectory);
  }

  async #check(): Promise<void> {
    if (this.#isChecking || this.#isStopped) return;
    this.#isChecking = true;
    this.#nextCheck?.();
    try {
      const newFacts = this.#facts === undefined ? await this.modules.engine.facts() : undefined;
      const strays = await this.#strays();
      if (newFacts !== undefined && !this.#staysFull(newFacts)) this.#answered(newFacts);
      for (const { name } of strays) await this.#remove(name);
      await this.#repeatTrials();
    } catch (error) {
      this.failed(messageOf(error));
    }
    this.#isChecking = false;
    if (this.#isStopped) return;
    const delayMs = this.#facts === undefined ? RETRY_INTERVAL_MS : CHECK_INTERVAL_MS;
    this.#nextCheck = this.modules.timers.after(delayMs, () => void this.#check());
  }

  #answered(facts: EngineFacts): void {
    this.#facts = facts;
    this.#problem = undefined;
    this.modules.log.info({ ...this.options.rules.program, ...facts }, 'the container engine answers');
    if (!this.#hasAnswered) this.modules.onFirstAnswer();
    this.#hasAnswered = true;
    this.#notify();
  }

  #notify(): void {
    if (!this.#isStopped) this.modules.onChange();
  }

  async #strays(): Promise<ListedContainer[]> {
    if (this.#clusterId === undefined) return [];
    const own = { [LABELS.cluster]: this.#clusterId, [LABELS.worker]: this.options.workerId };
    const listed = await this.modules.engine.list(own, [LABELS.incarnation, LABELS.job, LABELS.attempt]);
    return listed.filter(({ labels }) => {
      // A newer agent with this worker's id may have taken over, and this one may not know that yet.
      if (Number(labels[LABELS.incarnation]) > this.options.incarnation) return false;
      return !this.modules.isActive(attemptKey(labels[LABELS.job] ?? '', Number(labels[LABELS.attempt])));
    });
  }

  /** One container that can't be removed is no reason to refuse all jobs. */
  async #remove(container: string): Promise<void> {
    try {
      await this.modules.engine.remove(container);
      this.modules.log.info({ container }, 'removed a container that belongs to no attempt');
    } catch (error) {
      this.modules.log.warn({ container, error: messageOf(error) }, 'a container without an attempt was not removed');
    }
  }
}

/** Shortens a long problem in the middle, because the engines put the root cause at the end. */
function labelValue(problem: string): string {
  const text = problem.replaceAll(/[^ -~]+/g, ' ');
  if (text.length <= LABEL_VALUE_MAX_CHARACTERS) return text;
  const start = `${text.slice(0, LABEL_VALUE_MAX_CHARACTERS / 4)} ... `;
  return start + text.slice(start.length - LABEL_VALUE_MAX_CHARACTERS);
}
