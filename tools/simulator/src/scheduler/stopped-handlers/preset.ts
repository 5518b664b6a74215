import { SeededRandom } from '@synod/testkit';
import type { Injection } from '../../common/world.js';
import { LEAVING_FAULT, HANDLER_FAULTS } from '../durable/handler-faults.js';
import type { HandlerFault } from '../durable/handler-faults.js';
import { programsWorkload } from '../durable/programs-workload.js';
import type { SchedulerPlan } from '../plan.js';
import { SUCCESSORS } from './trial.js';
import { Trials } from './trials.js';
import type { Preset } from '../world.js';

const SALT = 0x570bb;

const FAULTS = {
  ...LEAVING_FAULT,
  handlersCrash: HANDLER_FAULTS.handlersCrash,
  handlersIsolated: HANDLER_FAULTS.handlersIsolated,
};

const MUST_REACH = {
  ...Object.fromEntries(
    SUCCESSORS.flatMap((successor) => [
      [`waited ${successor}`, `a successor of the kind ${successor} began after a listed handler had returned`],
      [`abandoned ${successor}`, `a successor of the kind ${successor} waited for a handler whose worker went away`],
    ]),
  ),
  handlerObeyed: 'a successor followed a handler that had obeyed its signal',
  'endedBy force': 'force ended a wait',
  'endedBy workerLeft': 'a worker stopped during a wait',
  'endedBy workerRestarted': 'a worker was restarted during a wait',
  'endedBy workerLost': 'a worker was lost during a wait',
};

/** Handlers that ignore their signals, with every kind of successor, on workers that stop or are lost. */
export const STOPPED_HANDLERS: Preset = {
  mustReach: MUST_REACH,
  moreFaults: FAULTS,
  plan: (plan) => ({
    ...plan,
    hasAllFeatures: true,
    coordinators: plan.coordinators.slice(0, 3),
    workers: plan.workers.slice(0, 1),
    handlerWorkers: ['h1', 'h2'],
    injections: [...plan.injections, ...workerFaults(plan)].sort((left, right) => left.atMs - right.atMs),
  }),
  workload: ({ plan, event }) =>
    programsWorkload(plan.seed ^ SALT, [new Trials(event)], event, { listsStoppedHandlers: true }),
};

function workerFaults({ seed, faultPhaseMs }: SchedulerPlan): Injection[] {
  const random = new SeededRandom(seed ^ SALT);
  const fault = (kind: HandlerFault, fraction: number, durationMs: number): Injection => ({
    kind,
    atMs: Math.round((fraction + random.between(-0.05, 0.05)) * faultPhaseMs),
    durationMs,
    salt: random.nextUint32(),
  });
  // The isolation outlasts the time after which the leader declares a worker lost.
  return [
    fault('handlersIsolated', 0.25, 13_000),
    fault('handlersLeave', 0.55, 500),
    fault('handlersCrash', 0.85, 500),
  ];
}
