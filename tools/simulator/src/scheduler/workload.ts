import type { CoordinatorKernel } from '@synod/coordinator';
import type { JobSpec } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireSubmitJobsResponse } from '@synod/wire';
import type { Caller, MethodCodec } from './cluster/calls.js';
import type { HandlerMachineModules } from './durable/handler-machine.js';
import type { METHODS } from './cluster/methods.js';
import type { SimulatedProcess } from './cluster/process.js';
import type { JobProcess } from './workers/process-table.js';
import type { Models } from '../checkers/all-checkers.js';
import type { LogChecker } from '../checkers/log-checker.js';
import type { CountEvent } from '../common/counts.js';
import type { SchedulerPlan } from './plan.js';

/** Clients and checks that a world runs in place of the usual clients. Each run needs its own instance. */
export interface Workload {
  /** Runs the clients. The run doesn't end before this has resolved. */
  run(clients: WorkloadClients): Promise<void>;
  /** What follows the log besides the checkers that every log has. */
  readonly checkers?: readonly LogChecker[];
  /** Checks a job's process when it starts. */
  processStarted?(process: JobProcess): void;
  /** Called for each coordinator process, before its features are installed. */
  coordinatorCreated?(coordinator: WatchedCoordinator): void;
  /** What the plan's `handlerWorkers` run, and what checks them. They run only if this is set. */
  readonly durable?: Pick<HandlerMachineModules, 'observer' | 'programs' | 'listsStoppedHandlers'>;
  /** The number of jobs that the clients have left in paused queues. The run doesn't wait for these jobs. */
  readonly abandonedJobs?: number;
}

/** Creates the workload of one run. `models` has what the shared checkers know of that run's log. */
export type CreateWorkload = (run: { plan: SchedulerPlan; models: Models; event: CountEvent }) => Workload;

export interface WatchedCoordinator {
  readonly kernel: CoordinatorKernel;
  readonly process: SimulatedProcess;
  /** Runs a check, and fails the run if it throws, without disturbing the coordinator. */
  readonly checked: (check: () => void) => void;
}

export interface WorkloadClients {
  readonly random: SeededRandom;
  /** The process of the clients, and the coordinators' names, for a workload that makes its own calls. */
  readonly caller: Caller;
  readonly coordinators: readonly string[];
  /** Sends a request until it succeeds. */
  readonly call: (method: keyof typeof METHODS, request: unknown) => Promise<unknown>;
  /** Sends a request to a random coordinator, once. Rejects with an `RpcError`. */
  readonly callOnce: (
    method: string,
    codec: MethodCodec<unknown, unknown, unknown, unknown>,
    request: unknown,
  ) => Promise<unknown>;
  /** Submits jobs exactly once. Returns undefined if they are refused for one of `refusals`. */
  readonly submit: (
    specs: readonly JobSpec[],
    refusals?: readonly string[],
  ) => Promise<WireSubmitJobsResponse | undefined>;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly untilFinished: (jobIds: readonly string[]) => Promise<void>;
  /** True once the faults have ended. */
  readonly isStopped: () => boolean;
}
