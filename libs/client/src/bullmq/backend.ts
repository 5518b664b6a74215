import { EventEmitter } from 'node:events';
import type { BackendFactory, IQueueBackend, QueueEventsOptions, WorkerOptions } from 'bullmq';
import type { Connection } from './connection.js';
import { connectionClosed, ignoring } from './errors.js';
import { EventFeed } from './events/feed.js';
import { addFlows } from './flows/add.js';
import { dependencyMethods } from './flows/dependencies.js';
import { addMethods } from './jobs/add.js';
import { changeMethods } from './jobs/change.js';
import { countMethods } from './jobs/count.js';
import { listMethods } from './jobs/list.js';
import { outputMethods } from './jobs/output.js';
import { readMethods } from './jobs/read.js';
import { removeMethods } from './jobs/remove.js';
import { metricsMethods } from './metrics.js';
import { DEFAULT_PREFIX, queueNameOf } from './names.js';
import { settingsMethods } from './queue-settings.js';
import { MISSING_CLIENT } from './redis/client.js';
import { REDIS_KEYS } from './redis/keys.js';
import { locationOf, type RedisLocation } from './redis/locations.js';
import { checkNewestJob, checkSeparation } from './redis/separation.js';
import { checkSettings, refusedMethods } from './refusals.js';
import { schedulerMethods } from './schedulers/methods.js';
import { readQueue, type Scope } from './scope.js';
import { Intake } from './worker/intake.js';
import { outcomeMethods } from './worker/outcomes.js';

type Options = WorkerOptions & QueueEventsOptions;
type Role = Parameters<BackendFactory>[2];
type Request = (...args: never[]) => Promise<unknown>;

/** The methods that have no meaning here, with what Redis answers when there is nothing to do. */
const idleMethods = {
  setName: async () => undefined,

  updateJobSchedulerNextMillis: async () => null,
  removeOrphanedJobs: async () => 0,
  removeDeprecatedPriorityKey: async () => 0,
  trimEvents: async () => 0,
} satisfies Partial<IQueueBackend>;

/** Creates the backend of one `Queue`, `Worker`, `QueueEvents` or `FlowProducer`. */
export function createBackend(connection: Connection, name: string, options: Options, role?: Role): IQueueBackend {
  checkSettings(options);
  const backend = new SynodBackend(connection, name, options, role);
  return Object.assign(backend, backend.methodsFor(name, options.prefix));
}

/** Makes these reads show a prefetched job that runs in this process as active, and the jobs before it as finished. */
function caughtUp<Methods extends Record<string, Request>>({ activeJobs, queue }: Scope, methods: Methods): Methods {
  return wrapped(methods, (method) => async (...args) => {
    await activeJobs.catchUp(queue);
    return method(...args);
  });
}

function wrapped<Methods extends Record<string, Request>>(
  methods: Methods,
  wrap: (method: Request) => Request,
): Methods {
  return Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, wrap(method)])) as Methods;
}

/** The life cycle of a backend. */
export class SynodBackend extends EventEmitter {
  readonly keys = REDIS_KEYS;
  readonly minimumBlockTimeout = 0.001;
  readonly intake: Intake | undefined;
  readonly feed: EventFeed | undefined;
  closing: Promise<void> | undefined;
  // These are hidden at run time too, because programs log jobs, and each job refers to its backend.
  readonly #connection: Connection;
  readonly #scope: Scope;
  /** False for a `FlowProducer`, which has no queue, and for a `Worker`, which checks each job. */
  readonly #checksQueue: boolean;
  readonly #prefix: string | undefined;
  readonly #location: RedisLocation | undefined;
  readonly #requests = new Set<Promise<unknown>>();
  #reached: Promise<unknown> | undefined;
  #checked: Promise<void> | undefined;

  constructor(connection: Connection, name: string, options: Options, role: Role) {
    super();
    this.#connection = connection;
    this.#checksQueue = name !== '' && !role?.withBlockingConnection;
    this.#prefix = options.prefix;
    this.#location = locationOf(options.connection);
    // A `FlowProducer` has no queue of its own, so each job of a flow is checked instead.
    if (name) this.#checkSeparation(name, options.prefix);
    this.#scope = connection.scopeOf(connection.acquire(), name, options.prefix ?? DEFAULT_PREFIX, this.#location);
    const report = (error: unknown) => void (this.closing ?? this.emit('error', error));
    if (role?.withBlockingConnection) this.intake = new Intake(this.#scope, connection.options, options, report);
    if (role?.blocking) this.feed = new EventFeed(this.#scope, options.lastEventId, report);
    Object.defineProperties(this, { intake: { enumerable: false }, feed: { enumerable: false }, ...MISSING_CLIENT });
  }

  /** The option of `useSynod`. */
  get inheritLimitKey(): boolean | undefined {
    return this.#connection.options.inheritLimitKey;
  }

  /** Returns the part of BullMQ's interface that refers to a queue. */
  methodsFor(name: string, prefix = DEFAULT_PREFIX) {
    const scope = { ...this.#scope, queue: queueNameOf(name, prefix, this.#scope.namespace) };
    const qualifiedName = `${prefix}:${name}`;
    return {
      qualifiedName,
      toKey: (suffix: string) => `${qualifiedName}:${suffix}`,
      clientName: (suffix = '') => scope.queue + suffix,
      ...idleMethods,
      ...refusedMethods,
      ...outcomeMethods(scope, this.intake),
      ...this.#tracked({
        addFlow: (entries: Parameters<IQueueBackend['addFlow']>[0]) => addFlows(scope, entries),
        ...addMethods(scope, name),
        ...caughtUp(scope, readMethods(scope, qualifiedName)),
        ...caughtUp(scope, listMethods(scope, qualifiedName)),
        ...caughtUp(scope, countMethods(scope)),
        ...changeMethods(scope),
        ...outputMethods(scope),
        ...removeMethods(scope),
        ...dependencyMethods(scope, qualifiedName),
        ...schedulerMethods(scope, name),
        ...settingsMethods(scope),
        ...metricsMethods(scope),
      }),
    };
  }

  /** Returns the backend for a job of a flow, which shares this backend's life cycle. */
  readonly forQueue = (name: string, prefix = this.#prefix): IQueueBackend => {
    this.#checkSeparation(name, prefix);
    return Object.assign(Object.create(this) as SynodBackend, this.methodsFor(name, prefix));
  };

  readonly waitUntilReady = async (): Promise<void> => {
    const service = this.intake ?? this.feed;
    if (service) return service.start();
    // A refusal also shows that the cluster answers. A `FlowProducer` has no queue that its token could cover.
    this.#reached ??= readQueue(this.#scope).catch(ignoring('permissionDenied'));
    try {
      await this.#reached;
    } catch (error) {
      this.#reached = undefined;
      throw error;
    }
  };

  readonly close = (force = false): Promise<void> => (this.closing ??= this.#shutDown(force));
  readonly disconnect = (): Promise<void> => this.close(true);

  parseNodeKey(key: string) {
    // A prefix may contain colons, and so may an id.
    const known = `${this.#prefix ?? DEFAULT_PREFIX}:`;
    const prefixEnd = key.startsWith(known) ? known.length - 1 : key.indexOf(':');
    const [queueName = '', ...id] = key.slice(prefixEnd + 1).split(':');
    return { prefix: key.slice(0, prefixEnd), queueName, id: id.join(':') };
  }

  async moveToActive(token: string) {
    return this.intake?.fetch(token) ?? [];
  }

  async waitForJob(timeoutSeconds: number) {
    await this.intake?.waitForJob(timeoutSeconds * 1_000);
    return null;
  }

  async disconnectBlocking() {
    this.intake?.interrupt();
  }

  /** BullMQ calls this last when it pauses a worker. */
  async reconnectBlocking() {
    await this.intake?.awaitReturnedJobs();
  }

  /** The worker that gets a stalled job next emits `stalled`, so no ids are returned here. */
  async moveStalledJobsToWait() {
    this.intake?.releaseExpiredLocks();
    return [];
  }

  async readEvents(_afterId: string, timeoutMs: number): ReturnType<IQueueBackend['readEvents']> {
    return [['events', (await this.feed?.read(timeoutMs)) ?? []]];
  }

  #checkSeparation(name: string, prefix = DEFAULT_PREFIX): void {
    const { sharedQueues, addresses, prefix: namespace } = this.#connection.options;
    if (!sharedQueues) checkSeparation(this.#location, { name, prefix, namespace, addresses });
  }

  /** With a Redis database other than 0, no request is sent until the queue is known not to be another database's. */
  #afterCheck(request: () => Promise<unknown>): Promise<unknown> {
    if (!this.#scope.db || !this.#checksQueue) return request();
    this.#checked ??= checkNewestJob(this.#scope).catch((error: unknown) => {
      this.#checked = undefined;
      throw error;
    });
    return this.#checked.then(request);
  }

  async #shutDown(force: boolean): Promise<void> {
    this.feed?.close();
    await this.intake?.close();
    if (!force) await Promise.allSettled(this.#requests);
    this.#connection.release();
    this.emit('close');
  }

  /** Makes `close` wait for these requests, because programs close a queue without awaiting what they have added. */
  #tracked<Methods extends Record<string, Request>>(methods: Methods): Methods {
    const track =
      (method: Request): Request =>
      async (...args) => {
        if (this.closing) throw connectionClosed();
        const request = this.#afterCheck(() => method(...args));
        this.#requests.add(request);
        try {
          return await request;
        } finally {
          this.#requests.delete(request);
        }
      };
    return wrapped(methods, track);
  }
}
