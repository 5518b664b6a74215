import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { HANDLER_WORKERS } from './handler-workers.js';

/** The faults of the workers that run handlers, with their descriptions. */
export const HANDLER_FAULTS = {
  handlersCrash: 'a worker that runs handlers is killed and started again',
  handlersStopped: 'a worker that runs handlers is stopped for a while',
  handlersIsolated: 'a worker that runs handlers reaches no coordinator, and keeps running',
  handlersUnanswered: 'a worker that runs handlers receives nothing, although what it sends arrives',
  handlersLoseAnswer: 'the session of a worker breaks just before the answer to a journal write arrives',
} as const;

/** A further fault, which matters only to handlers that ignore their signals. */
export const LEAVING_FAULT = {
  handlersLeave: 'a worker that runs handlers says goodbye, while its process goes on',
} as const;

export type HandlerFault = keyof typeof HANDLER_FAULTS | keyof typeof LEAVING_FAULT;

const SALT = 0xd07ab1e;

export function isHandlerFault(kind: string): kind is HandlerFault {
  return kind in HANDLER_FAULTS || kind in LEAVING_FAULT;
}

/** Adds workers that run handlers to a plan, and their faults. The rest of the plan stays as it is. */
export function withHandlerWorkers(plan: SchedulerPlan): SchedulerPlan {
  const random = new SeededRandom(plan.seed ^ SALT);
  const fault = (kind: HandlerFault, fraction: number, minMs: number, maxMs: number): Injection => ({
    kind,
    atMs: Math.round((fraction + random.between(-0.03, 0.03)) * plan.faultPhaseMs),
    durationMs: random.integer(minMs, maxMs),
    salt: random.nextUint32(),
  });
  // The long faults outlast the jobs' `lostAfterMs`, but not the connections. They fall into the period with a stable
  // leader, which has the time to declare attempts lost, and they end while the next attempts are likely to run.
  const faults = [
    fault('handlersCrash', 0.2, 200, 1_500),
    fault('handlersUnanswered', 0.3, 1_000, 4_000),
    fault('handlersStopped', 0.42, 3_500, 4_200),
    fault('handlersIsolated', 0.5, 3_500, 4_200),
    fault('handlersStopped', 0.62, 3_500, 4_200),
    fault('handlersCrash', 0.8, 200, 1_500),
    fault('handlersLoseAnswer', 0.12, 0, 0),
    fault('handlersLoseAnswer', 0.38, 0, 0),
    fault('handlersLoseAnswer', 0.88, 0, 0),
  ];
  return {
    ...plan,
    handlerWorkers: HANDLER_WORKERS,
    injections: [...plan.injections, ...faults].sort((left, right) => left.atMs - right.atMs),
  };
}
