import type {
  AttemptRef,
  NodeRecord,
  SetWorkerScheduling,
  StoppedHandler,
  WorkerDescription,
  WorkerRecord,
} from '@synod/jobs';
import {
  POD_TEMPLATE_FEATURE_PREFIX,
  featureLabels,
  offeredResources,
  offerLabels,
  CHILD_JOBS_LABEL,
  visibleLabels,
} from '@synod/jobs';
import {
  JOURNAL_NAME_MAX_CHARACTERS,
  STOPPED_HANDLERS_MAX,
  STOPPED_STEPS_MAX,
  writeNode,
  writeWorker,
} from '@synod/wire';
import type {
  WireHello,
  WireNode,
  WireNodeInput,
  WireRegisterNodeRequest,
  WireSetWorkerSchedulingRequest,
  WireWorkerInput,
} from '@synod/wire';
import { attemptRefFromWire } from './attempts.js';
import type { WorkerLoad } from './attempts.js';
import { readPodLauncher } from './pods.js';
import { workerResources } from '../specs/demands.js';
import { nodeKinds, workerSchedulings } from '../enums.js';
import {
  CAPACITY_MAX,
  EVICT_AFTER_MAX_MS,
  HANDLERS_MAX,
  HELD_MAX,
  NODE_TTL_DEFAULT_MS,
  NODE_TTL_MAX_MS,
  NODE_TTL_MIN_MS,
  WORKER_FEATURES_MAX,
} from '@synod/wire';
import {
  ADDRESS_RULE,
  HANDLER_RULE,
  HOST_RULE,
  NODE_ID_RULE,
  readLabels,
  REASON_RULE,
  VERSION_RULE,
  JOB_ID_RULE,
} from '../validation/rules.js';
import { Violations } from '../validation/violations.js';
import { readKeepPolicy } from '../specs/keep-policy.js';

/**
 * Reads a worker's description from its Hello message. Handlers are sorted and deduplicated. Throws `invalidRequest`.
 */
export function workerDescriptionFromHello(hello: WireHello): WorkerDescription {
  const violations = new Violations();
  const handlers = violations.list('hello', 'handlers', hello.handlers, HANDLERS_MAX);
  handlers.forEach((name, index) => violations.text('hello', `handlers[${index}]`, name, HANDLER_RULE));
  const features = violations
    .list('hello', 'features', hello.features, WORKER_FEATURES_MAX)
    .map((name, index) => violations.text('hello', `features[${index}]`, name, HANDLER_RULE));
  const launcher = hello.launcher && readPodLauncher(hello.launcher, 'hello.launcher', violations);
  if (launcher) features.push(...launcher.templates.map(({ name }) => POD_TEMPLATE_FEATURE_PREFIX + name));
  const description: WorkerDescription = {
    workerId: violations.text('hello', 'worker_id', hello.workerId, NODE_ID_RULE),
    incarnation: violations.unsigned('hello', 'incarnation', hello.incarnation, 1),
    labels: {
      ...readLabels(violations, 'hello', 'labels', hello.labels),
      ...offerLabels(workerResources(hello.resources, violations, 'hello', 'resources') ?? {}),
      ...(hello.runsParts ? { [CHILD_JOBS_LABEL]: '' } : {}),
      ...featureLabels(features),
    },
    capacity: violations.integer('hello', 'capacity', hello.capacity, { min: 1, max: CAPACITY_MAX, unit: 'attempts' }),
    runsExec: violations.flag('hello', 'runs_exec', hello.runsExec),
    ...(violations.flag('hello', 'runs_http', hello.runsHttp) ? { runsHttp: true } : {}),
    handlers: [...new Set(handlers as readonly string[])].sort(compareCodeUnits),
    version: violations.text('hello', 'version', hello.version, VERSION_RULE),
    host: violations.text('hello', 'host', hello.host, HOST_RULE),
    ...(hello.keep && { keep: readKeepPolicy(hello.keep, 'hello.keep', violations) }),
    ...(launcher && { launcher }),
  };
  if (description.keep?.freesKey) violations.add('hello.keep', 'frees_key', 'is not for a worker: give it to the jobs');
  violations.throwIfAny();
  return description;
}

/**
 * Reads, from the Hello message with which a worker connects, the job attempts that the worker still has. Throws
 * `invalidRequest` or `fencingTokenInvalid`.
 */
export function heldFromHello(hello: WireHello): AttemptRef[] {
  const violations = new Violations();
  if (hello.held.length > HELD_MAX)
    violations.add('hello', 'held', `has ${hello.held.length} attempts; at most ${HELD_MAX}`);
  violations.throwIfAny();
  return hello.held.map((ref, index) => attemptRefFromWire(ref, `hello.held[${index}]`));
}

/** Reads the stopped handlers of a Hello. Longer lists are cut, because a refusal would lock the worker out. */
export function stoppedHandlersFromHello(hello: WireHello): StoppedHandler[] {
  const violations = new Violations();
  const handlers = hello.stoppedHandlers.slice(0, STOPPED_HANDLERS_MAX).map(({ jobId, attempt, steps }, index) => ({
    jobId: violations.text(`hello.stopped_handlers[${index}]`, 'job_id', jobId, JOB_ID_RULE),
    attempt,
    steps: steps.slice(0, STOPPED_STEPS_MAX).map((name) => name.slice(0, JOURNAL_NAME_MAX_CHARACTERS)),
  }));
  violations.throwIfAny();
  return handlers;
}

function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Converts a worker's record to its protobuf form. `heardAgoMs` is the time since the leader last received a heartbeat
 * from the worker, or undefined if none has arrived.
 */
export function workerToWire(worker: WorkerRecord, heardAgoMs: number | undefined, load?: WorkerLoad): WireWorkerInput {
  return writeWorker({
    ...worker,
    labels: visibleLabels(worker.labels),
    resources: offeredResources(worker.labels),
    podTemplates: worker.launcher?.templates.map(({ name }) => name),
    heardAgoMs: heardAgoMs === undefined ? undefined : Math.round(heardAgoMs),
    load,
  });
}

/**
 * Converts a request that opens or closes a worker to new jobs into a log command. The request's relative
 * `evict_after_ms` is added to the wall-clock time `nowMs` to give a deadline.
 */
export function setWorkerSchedulingFromWire(
  request: WireSetWorkerSchedulingRequest,
  nowMs: number,
): SetWorkerScheduling {
  const violations = new Violations();
  const workerId = violations.text('', 'worker_id', request.workerId, NODE_ID_RULE);
  const scheduling = workerSchedulings.fromWire(request.scheduling);
  if (scheduling === undefined) violations.add('', 'scheduling', 'must be ACTIVE, CORDONED or DRAINING');
  const evictAfterMs =
    request.evictAfterMs === undefined ? undefined : violations.unsigned('', 'evict_after_ms', request.evictAfterMs);
  if (evictAfterMs !== undefined && evictAfterMs > EVICT_AFTER_MAX_MS) {
    violations.add('', 'evict_after_ms', `is more than ${EVICT_AFTER_MAX_MS} ms: leave it out to wait for ever`);
  }
  if (evictAfterMs !== undefined && scheduling !== undefined && scheduling !== 'draining') {
    violations.add('', 'evict_after_ms', 'goes with DRAINING only: leave it out');
  }
  const reason = violations.text('', 'reason', request.reason, REASON_RULE);
  violations.throwIfAny();
  return {
    type: 'setWorkerScheduling',
    workerId,
    scheduling: scheduling ?? 'active',
    evictAtMs: evictAfterMs === undefined ? undefined : nowMs + evictAfterMs,
    incarnation: undefined,
    reason,
  };
}

function readNode(wire: WireNode, ttlMs: number, prefix: string, violations: Violations): NodeRecord {
  const kind = nodeKinds.fromWire(wire.kind);
  if (kind === undefined) violations.add(prefix, 'kind', 'must be COORDINATOR, REGISTRY or WORKER');
  const address = violations.text(prefix, 'address', wire.address, ADDRESS_RULE);
  if (kind !== undefined && kind !== 'worker' && address === '') {
    violations.add(prefix, 'address', `is missing: a ${kind} has to be found at host:port`);
  }
  return {
    nodeId: violations.text(prefix, 'node_id', wire.nodeId, NODE_ID_RULE),
    kind: kind ?? 'worker',
    address,
    incarnation: violations.unsigned(prefix, 'incarnation', wire.incarnation),
    labels: readLabels(violations, prefix, 'labels', wire.labels),
    capacity: violations.integer(prefix, 'capacity', wire.capacity, { min: 0, max: CAPACITY_MAX }),
    version: violations.text(prefix, 'version', wire.version, VERSION_RULE),
    ttlMs,
  };
}

/**
 * Converts a service registry entry from its protobuf form. That form has no time to live, so the caller supplies
 * `ttlMs`. Throws `invalidRequest`.
 */
export function nodeFromWire(wire: WireNode, ttlMs: number = NODE_TTL_DEFAULT_MS, field = 'node'): NodeRecord {
  const violations = new Violations();
  const node = readNode(wire, ttlMs, field, violations);
  violations.throwIfAny();
  return node;
}

export function registerNodeFromWire(request: WireRegisterNodeRequest): NodeRecord {
  const violations = new Violations();
  const rule = { min: NODE_TTL_MIN_MS, max: NODE_TTL_MAX_MS, fallback: NODE_TTL_DEFAULT_MS, unit: 'ms' };
  const ttlMs = violations.integer('', 'ttl_ms', request.ttlMs, rule);
  if (request.node === null) violations.add('', 'node', 'is missing');
  violations.throwIfAny();
  const node = readNode(request.node as WireNode, ttlMs, 'node', violations);
  violations.throwIfAny();
  return node;
}

export function nodeToWire(node: NodeRecord): WireNodeInput {
  return writeNode(node);
}
