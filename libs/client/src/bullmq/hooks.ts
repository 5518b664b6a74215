// BullMQ's backend interface doesn't tell a backend how many jobs a worker wants, when a processor ends, or which events
// have listeners. It doesn't let a backend delay `drained` or choose the ids in a flow. These hooks wrap the members that
// do (ADR 0100). They change nothing for an object with another backend, except that one on Redis causes a warning.
import type { EventEmitter } from 'node:events';
import type * as Bullmq from 'bullmq';
import { defaultLimitKey, runOutsideAttempts, withLimitKey } from '../index.js';
import { SynodBackend } from './backend.js';
import { refuse, warn } from './errors.js';
import { withIds } from './flows/ids.js';
import { receiveKeysInSandbox, sendKeysToSandboxes } from './worker/sandbox-keys.js';

const hooked = new WeakSet<object>();

export function installHooks(library: typeof Bullmq): void {
  const { Worker, Queue, QueueBase, QueueEvents, FlowProducer } = library;
  if (hooked.has(Worker)) return;
  hooked.add(Worker);
  hookWorker(Worker.prototype as Bullmq.Worker);
  hookEvents(QueueEvents.prototype as Bullmq.QueueEvents, Queue.prototype as Bullmq.Queue);
  hookFlows(FlowProducer.prototype as Bullmq.FlowProducer);
  hookAdds(Queue.prototype as Bullmq.Queue);
  hookAdds(FlowProducer.prototype as Bullmq.FlowProducer);
  hookListeners(QueueBase.prototype as Bullmq.QueueBase);
  hookListeners(FlowProducer.prototype as Bullmq.FlowProducer);
  hookSandboxes(library);
  hookRedis(library);
}

function hookSandboxes({ Job, ChildProcessor }: typeof Bullmq): void {
  sendKeysToSandboxes(Job.prototype as Bullmq.Job, (job) => {
    const backend = job['backend'];
    return backend instanceof SynodBackend ? backend.intake?.keyToPassOn(job.id ?? '', job.token ?? '') : undefined;
  });
  receiveKeysInSandbox(ChildProcessor.prototype);
}

/** Warns when an object that was created before `useSynod` adds or fetches a job. */
function hookRedis({ RedisQueueBackend: { prototype } }: typeof Bullmq): void {
  for (const name of ['addJob', 'addJobs', 'addFlow', 'addJobScheduler', 'moveToActive'] as const) {
    const method = Reflect.get(prototype, name) as (...args: unknown[]) => never;
    prototype[name] = function (...args: unknown[]) {
      warn(
        'A Queue, Worker or FlowProducer of this process is still on Redis. Call useSynod() before it is created, in a module that you import first, and give it no backend factory of its own.',
      );
      return method.apply(this, args);
    };
  }
}

function backendOf(owner: { getBackend(): unknown }): SynodBackend | undefined {
  const backend = owner.getBackend();
  return backend instanceof SynodBackend ? backend : undefined;
}

function hookWorker(prototype: Bullmq.Worker): void {
  const original = Object.getOwnPropertyDescriptor(prototype, 'concurrency');
  Object.defineProperty(prototype, 'concurrency', {
    get(this: Bullmq.Worker): unknown {
      return backendOf(this)?.intake?.concurrency ?? original?.get?.call(this);
    },
    set(this: Bullmq.Worker, concurrency: number) {
      const setOriginal = (slots: number) => original?.set?.call(this, slots);
      setOriginal(concurrency);
      backendOf(this)?.intake?.follow(this, concurrency, setOriginal);
    },
  });
  const callProcessJob = prototype['callProcessJob'];
  prototype['callProcessJob'] = function (job, token, signal) {
    const processor = () => callProcessJob.call(this, job, token, signal);
    const intake = backendOf(this)?.intake;
    return intake ? intake.runProcessor(job.id ?? '', token, processor) : processor();
  };
  // A worker that is created or resumed inside `withLimitKey` or a job must not pass that key on to all of its jobs.
  const run = Reflect.get(prototype, 'run');
  prototype.run = function () {
    return backendOf(this) ? runOutsideAttempts(() => run.call(this)) : run.call(this);
  };
  const emit = Reflect.get<EventEmitter, 'emit'>(prototype, 'emit');
  prototype.emit = function (event, ...args) {
    if (event === 'drained' && backendOf(this)?.intake?.holdBackDrained()) return false;
    return emit.call(this, event, ...args);
  };
}

function hookEvents(events: Bullmq.QueueEvents, queue: Bullmq.Queue): void {
  const run = Reflect.get(events, 'run');
  events.run = function () {
    const feed = backendOf(this)?.feed;
    if (!feed) return run.call(this);
    return runOutsideAttempts(() => {
      feed.follow(this);
      return run.call(this);
    });
  };
  const getQueueEvents = Reflect.get(queue, 'getQueueEvents');
  queue.getQueueEvents = async function () {
    if (backendOf(this)) refuse('getQueueEvents', 'keep track of your QueueEvents in the program');
    return getQueueEvents.call(this);
  };
}

/** Reads the limit key at the call. The backend gets the jobs later, when a processor that didn't await it has ended. */
function hookAdds(prototype: Bullmq.Queue | Bullmq.FlowProducer): void {
  for (const name of ['add', 'addBulk'] as const) {
    const method = Reflect.get(prototype, name) as (...args: unknown[]) => never;
    prototype[name] = function (this: typeof prototype, ...args: unknown[]) {
      const limitKey = defaultLimitKey(backendOf(this)?.inheritLimitKey);
      return limitKey === undefined ? method.apply(this, args) : withLimitKey(limitKey, () => method.apply(this, args));
    };
  }
}

/** A listener gets no limit key from the job or block that causes its event, as `updateProgress` and `add` do. */
function hookListeners(prototype: Bullmq.QueueBase | Bullmq.FlowProducer): void {
  const emit = Reflect.get(prototype, 'emit') as EventEmitter['emit'];
  prototype.emit = function (this: typeof prototype, event: string | symbol, ...args: unknown[]) {
    const callListeners = () => emit.call(this, event, ...args);
    const hasKeyToPassOn = defaultLimitKey(true) !== undefined && backendOf(this) !== undefined;
    return hasKeyToPassOn ? withLimitKey(null, callListeners) : callListeners();
  };
}

function hookFlows(prototype: Bullmq.FlowProducer): void {
  const add = Reflect.get(prototype, 'add');
  const addBulk = Reflect.get(prototype, 'addBulk');
  prototype.add = async function (flow, options) {
    return add.call(this, backendOf(this) ? withIds(flow) : flow, options);
  };
  prototype.addBulk = async function (flows) {
    return addBulk.call(this, backendOf(this) ? flows.map(withIds) : flows);
  };
}
