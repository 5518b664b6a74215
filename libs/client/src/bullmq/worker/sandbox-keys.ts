// A sandboxed processor runs in another process or thread, which the scope of its job doesn't reach. So the job's limit
// key travels in the message with which BullMQ starts the processor.
import type * as Bullmq from 'bullmq';
import { runInAdaptedJob } from '../../index.js';

/** What a worker tells its sandbox about a job with a limit key. */
export interface KeyToPassOn {
  readonly limitKey: string;
  /** The option of the worker's process. */
  readonly inheritLimitKey: boolean | undefined;
}

type StartedJob = Bullmq.JobJsonSandbox & { readonly synod?: KeyToPassOn };

/** Hooks the worker's side. `keyOf` returns undefined for a job without a key, or of another backend. */
export function sendKeysToSandboxes(prototype: Bullmq.Job, keyOf: (job: Bullmq.Job) => KeyToPassOn | undefined): void {
  const asJSONSandbox = Reflect.get(prototype, 'asJSONSandbox');
  prototype.asJSONSandbox = function (): StartedJob {
    const synod = keyOf(this);
    return { ...asJSONSandbox.call(this), ...(synod && { synod }) };
  };
}

/** Hooks the sandbox's side. BullMQ loads the processor's file before it starts the first job. */
export function receiveKeysInSandbox(prototype: Bullmq.ChildProcessor): void {
  const start = Reflect.get(prototype, 'start');
  prototype.start = function ({ synod, ...job }: StartedJob, token) {
    if (synod === undefined) return start.call(this, job, token);
    const state = { hasHandlerEnded: false };
    const started = runInAdaptedJob({ ...synod, state }, () => start.call(this, job, token));
    const onEnd = () => (state.hasHandlerEnded = true);
    Promise.resolve(this.currentJobPromise).then(onEnd, onEnd);
    return started;
  };
}
