import type { DurableMethods, HandlerContext, LoopMethods, RaceMethods, StateMethods } from '@synod/client';
import type { SeededRandom } from '@synod/testkit';
import type { ApiClient } from '../all-features/api-client.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { WorkloadClients } from '../workload.js';

export type DurableContext = HandlerContext & DurableMethods & LoopMethods & RaceMethods & StateMethods;

/** What a handler gets from the simulated process that runs it. */
export interface ProgramHost {
  readonly wait: (delayMs: number) => Promise<void>;
  /** Runs a check and fails the run if it throws, without letting the handler catch the error. */
  readonly checked: (check: () => void) => void;
}

export interface ProgramUsers extends Pick<WorkloadClients, 'wait' | 'isStopped' | 'untilFinished'> {
  readonly api: ApiClient;
  readonly random: SeededRandom;
}

/** A handler such as an application would have, with its users and its checks. */
export interface Program {
  readonly handlerName: string;
  /** True if the spec of each job shows that it needs `journalsV2`, so that older workers may offer the handler too. */
  readonly isOfferedByAllWorkers: boolean;
  handle(context: DurableContext, host: ProgramHost): Promise<object | void>;
  /** Checks a log entry. Called once for each entry, in order. */
  learn(entry: ObservedEntry): void;
  /** Runs the users until the faults have ended. */
  use(users: ProgramUsers): Promise<void>;
  /** Waits for all of the program's jobs, and checks their outcomes. Called once no request is under way. */
  finish(users: ProgramUsers): Promise<void>;
}

export function encodePayload(value: object): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

export function decodePayload(payload: Uint8Array): unknown {
  return JSON.parse(Buffer.from(payload).toString());
}
