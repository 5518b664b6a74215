import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { readText } from '@synod/observability';
import type { WorkerAgent } from '../agent/assignments/worker-agent.js';
import { localHost } from '../guard/execution/attempt-host.js';
import { Guard, type AgentLink } from '../guard/guard.js';
import { FifoPool } from '../guard/output/fifo-pool.js';
import { outputLimits } from '../guard/output/output-file.js';
import { hostClock as clock, hostTimers as timers } from '../shared/platform/platform.js';
import { RUNTIME_DIRECTORY } from '../shared/pods/pod-layout.js';
import { GUARD_PROTOCOL_VERSION } from '../shared/protocol/guard-protocol.js';
import type { AgentMessage, AttemptEnding, GuardMessage } from '../shared/protocol/guard-protocol.js';
import { attemptDirectory, type DataDirectory } from '../shared/storage/data-directory.js';
import { LeaseFile } from './lease-file.js';
import { inWorkDirectory } from './pod-command.js';

export interface PodGuardOptions {
  readonly directory: DataDirectory;
  /** The variables that the job inherits. */
  readonly env: NodeJS.ProcessEnv;
  readonly outputBytes: number;
}

/** The files that count a container's memory kills, with control groups v2 and v1. */
const MEMORY_EVENT_FILES = ['/sys/fs/cgroup/memory.events', '/sys/fs/cgroup/memory/memory.oom_control'];

/** Runs a guard in the agent's own process, and passes the messages between the two. */
export class PodGuard {
  /** Once Kubernetes is stopping the pod, no command starts, and a launcher decides whose fault a loss is. */
  isStopping = false;
  readonly #guard: Guard;
  readonly #memoryKillsBefore = memoryKills();
  #link: AgentLink | undefined;

  constructor(
    private readonly options: PodGuardOptions,
    log: Logger,
  ) {
    const { directory, env, outputBytes } = options;
    const fifos = new FifoPool(directory.guard, { log }, join(RUNTIME_DIRECTORY, 'mkfifo'));
    const unconfined = { cgroups: undefined, openFiles: Promise.resolve(undefined) };
    const host = localHost({ env, fifos, ...unconfined, limits: outputLimits(outputBytes), clock, timers, log });
    // The agent can't die without the guard, so the guard never waits for it, reports for it or exits.
    const neverOrphaned = { report: () => Promise.resolve(), exit: () => undefined };
    this.#guard = new Guard(
      { directory, orphanGraceMs: 0 },
      { clock, timers, log, host, leases: new LeaseFile(log), ...neverOrphaned },
    );
  }

  /** Call it in the same turn of the event loop as the constructor. */
  connect(agent: Pick<WorkerAgent, 'guardStarted' | 'guardEnded'>): void {
    const deliver = (message: GuardMessage): void => {
      if (message.type === 'started') agent.guardStarted(message.process);
      if (message.type === 'ended') agent.guardEnded(message.key, this.#judge(message.ending));
    };
    // Each side expects an answer only after its own call has returned.
    this.#link = { send: (message) => queueMicrotask(() => deliver(message)), close: () => undefined };
    const target = { addresses: [], security: {}, worker: { labels: {}, capacity: 1, version: '', host: '' } };
    this.send({ type: 'hello', version: GUARD_PROTOCOL_VERSION, workerId: '', incarnation: 0, target });
  }

  isConnected(): boolean {
    return this.#link !== undefined && !this.isStopping;
  }

  send(message: AgentMessage): void {
    if (this.#link === undefined) return;
    if (message.type !== 'start') return this.#guard.receive(this.#link, message);
    const { work } = attemptDirectory(this.options.directory, message.order.key);
    this.#guard.receive(this.#link, { ...message, order: inWorkDirectory(message.order, work, process.cwd()) });
  }

  /** Usually a memory kill ends the whole container, and the launcher reports it. Some nodes kill only one process. */
  #judge(ending: AttemptEnding): AttemptEnding {
    if (ending.outcome === 'lost') return this.isStopping ? { ...ending, causedByHost: true } : ending;
    const hasEndedByItself = ending.outcome === 'succeeded' || ending.outcome === 'failed';
    if (!hasEndedByItself || memoryKills() === this.#memoryKillsBefore) return ending;
    const { toStore: _toStore, result: _result, ...rest } = ending;
    return { ...rest, outcome: 'failed', message: "out of memory: a process was killed in the job's pod" };
  }
}

function memoryKills(): number {
  return Number(/^oom_kill (\d+)/m.exec(MEMORY_EVENT_FILES.map(readText).join('\n'))?.[1] ?? 0);
}
