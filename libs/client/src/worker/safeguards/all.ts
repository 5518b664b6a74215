import { inspect } from 'node:util';
import type { Clock } from '@synod/base';
import { CAPACITY_MAX } from '@synod/wire';
import { invalidOption } from '../../errors.js';
import { systemTime } from '../../system-time.js';
import type { Safeguard } from '../core/safeguard.js';
import type { Session } from '../core/session.js';
import { abortListeners } from './abort-listeners/abort-listeners.js';
import { errorClasses } from './error-classes/error-classes.js';
import { WaitingHandlers } from './extra-slots/waiting-handlers.js';
import { HeldUpWaits } from './held-up-waits/held-up-waits.js';
import { Interruptions } from './interruptions/interruptions.js';
import { Leftovers } from './leftovers/leftovers.js';
import { StandbyThread } from './standby-thread/standby-thread.js';
import { unawaitedSteps } from './unawaited-steps/unawaited-steps.js';
import { uncaughtErrors } from './uncaught-errors/uncaught-errors.js';
import { WorkingDirectory } from './working-directory/working-directory.js';

/** The safeguards' names, in the order in which they get events. */
const NAMES = [
  // This one is first, because it may refuse to start an attempt.
  'standby-thread',
  'uncaught-errors',
  'abort-listeners',
  'working-directory',
  'extra-slots',
  'error-classes',
  'held-up-waits',
  'unawaited-steps',
  // These two are last, because they may delay the event `attemptEnded`.
  'interruptions',
  'leftovers',
] as const;

/** The name of one of a worker's safeguards. The manual's page on safeguards has the rule of each. */
export type SafeguardName =
  | 'abort-listeners'
  | 'error-classes'
  | 'extra-slots'
  | 'held-up-waits'
  | 'interruptions'
  | 'leftovers'
  | 'standby-thread'
  | 'unawaited-steps'
  | 'uncaught-errors'
  | 'working-directory';

type Disabled = readonly SafeguardName[] | 'all' | undefined;

/**
 * @internal Creates the safeguards of a test client: those that need neither a cluster nor the worker's lifetime.
 * @throws SynodClientError `invalidArgument`
 */
export function testClientSafeguards(clock: Clock, disabled: Disabled): Safeguard[] {
  return select(handlerSafeguards(clock), disabled);
}

/**
 * @internal Creates the safeguards of a worker. None of them does anything before its first event.
 * @throws SynodClientError `invalidArgument`
 */
export function workerSafeguards(session: Session, maxBlockedMs: number, disabled: Disabled): Safeguard[] {
  const { workerId, incarnation, addresses, security, handlers } = session.options;
  const standbyOptions = {
    workerId,
    incarnation,
    // The capacity can be raised later. Pages of shared memory that no handler has used take no room.
    capacity: CAPACITY_MAX,
    maxBlockedMs,
    addresses,
    security,
  };
  const waitingHandlers: WaitingHandlers = new WaitingHandlers(handlers, {
    capacity: () => session.queue.usualCapacity,
    clock: systemTime,
    isRunning: (attempt) => session.queue.isRunning(attempt),
    takesJobs: () => session.takesJobs && session.queue.usualCapacity > 0,
    onChange: () => session.offerExtraSlots(waitingHandlers.extraSlots),
  });
  const all = {
    ...handlerSafeguards(systemTime),
    'standby-thread': maxBlockedMs === 0 ? undefined : new StandbyThread(standbyOptions, session),
    'working-directory': new WorkingDirectory(systemTime),
    'extra-slots': waitingHandlers,
    interruptions: new Interruptions(systemTime),
    leftovers: new Leftovers(systemTime, () => session.runner.isStopped),
  };
  return select(all, disabled);
}

function handlerSafeguards(clock: Clock) {
  return {
    'uncaught-errors': uncaughtErrors,
    'abort-listeners': abortListeners,
    'error-classes': errorClasses,
    'held-up-waits': new HeldUpWaits(clock),
    'unawaited-steps': unawaitedSteps,
  };
}

function select(all: { readonly [Name in SafeguardName]?: Safeguard | undefined }, disabled: Disabled = []) {
  if (disabled === 'all') return [];
  const isList: boolean = Array.isArray(disabled);
  const unknown = isList ? disabled.filter((name) => !NAMES.includes(name)) : [disabled];
  if (unknown.length > 0) {
    const names = NAMES.toSorted().join(', ');
    const problem = `disableSafeguards is 'all', or a list of names from ${names}, but it has ${inspect(unknown[0])}`;
    throw invalidOption('disableSafeguards', problem);
  }
  return NAMES.flatMap((name) => (disabled.includes(name) ? [] : (all[name] ?? [])));
}
