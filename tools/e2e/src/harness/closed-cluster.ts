import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Authority } from './authority.js';
import type { TlsFiles } from './authority.js';
import { LocalCluster } from './cluster.js';
import { freePorts } from './ports.js';
import { METHODS, RawCaller } from './raw-caller.js';

/**
 * A marker text that is put into the job and the schedule of the queue `blue`. A response to an unauthorized caller
 * must never contain this text.
 */
export const CONFIDENTIAL = 'confidential-7f3a';

/** A gRPC method or an HTTP route, with a valid request for it. */
export interface Endpoint {
  readonly name: string;
  /** `gRPC`, or the HTTP method. */
  readonly verb: string;
  readonly path: string;
  readonly body: Buffer | undefined;
}

/** A method's further routes are allowed and refused as that method. */
const METHODS_OF_ROUTES: Readonly<Record<string, string>> = {
  sendMessageByKey: 'sendMessage',
  downloadScheduleValue: 'downloadValue',
};

/** These replace the examples that would open the cluster, or make it call another host. */
const HARMLESS_BODIES: Readonly<Record<string, object>> = {
  setAccess: { access: 'tokens' },
  setSso: { disable: true },
};

/** The queries of the routes that require one. */
const QUERIES: Readonly<Record<string, string>> = {
  checkFence: '?fencingToken=1',
  countQueuedJobs: '?queue=blue',
  countWaitingSteps: '?queue=blue',
  listWaitingSteps: '?queue=blue',
  getStepNeeds: '?step=load',
  getQueueKey: '?limitKey=acme',
  resetQueueKey: '?limitKey=acme',
  getLimitKey: '?limitKey=acme',
  resetLimitKey: '?limitKey=acme',
};

interface Operation {
  readonly operationId: string;
  readonly requestBody?: { readonly content: Record<string, { readonly example: unknown }> };
}

/**
 * Starts one coordinator that requires TLS and tokens, and lists all its endpoints from the protos and the OpenAPI
 * document.
 */
export async function closedCluster({ hasTokenListener = false } = {}) {
  const authority = await Authority.create();
  await authority.issue('coordinator', 'c1');
  const security = await authority.issue('client', 'ann');
  const tokenAddress = `127.0.0.1:${(await freePorts(1))[0]}`;
  const cluster = await LocalCluster.start({
    coordinators: 1,
    agents: 0,
    security,
    needsTokens: true,
    argsOf: (id) => [...authority.flagsOf(id), ...(hasTokenListener ? ['--token-listen', tokenAddress] : [])],
  });
  const callers: RawCaller[] = [];
  const callerWith = (files: Partial<TlsFiles>, address = cluster.addressOf('c1')): RawCaller => {
    const port = Number(new URL(cluster.httpOf('c1')).port);
    const caller = new RawCaller(address, port, { ...files, tlsCaFile: security.tlsCaFile });
    callers.push(caller);
    return caller;
  };
  const job = { queue: 'blue', exec: { command: CONFIDENTIAL } };
  const { jobId } = await cluster.client.submit(job);
  await cluster.client.schedules.set('nightly', { cron: '0 0 29 2 *', job });
  const ann = callerWith(security);
  const { paths } = JSON.parse((await ann.http('GET', '/openapi.json', '')).text) as {
    paths: Record<string, Record<string, Operation>>;
  };
  const file = join(cluster.dataOf('c1'), 'refusals.log');
  return {
    cluster,
    authority,
    ann,
    callerWith,
    /** The address of `--token-listen`. */
    tokenAddress,
    endpoints: endpointsOf(paths, jobId),
    /** Returns the entries of the coordinator's `refusals.log`. */
    refusals: () =>
      (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []).map(
        (line) => JSON.parse(line) as { method: string; reason: string },
      ),
    stop: async () => {
      for (const caller of callers) caller.close();
      await cluster.stop();
      authority.remove();
    },
  };
}

function endpointsOf(paths: Record<string, Record<string, Operation>>, jobId: string): Endpoint[] {
  const ids: Readonly<Record<string, string>> = {
    jobId,
    queue: 'blue',
    scheduleId: 'nightly',
    workerId: 'w9',
    id: 'c9',
    name: 'ops',
    sha256: 'ab'.repeat(32),
  };
  const job = { queue: 'blue', exec: { command: 'true' } };
  const definition = { name: 'applied', schedule: { job, cron: '0 0 29 2 *' } };
  const node = { nodeId: 'c9', workerId: 'w9', incarnation: 1 };
  // One request object serves all methods, because each serializer ignores fields that its message doesn't have.
  const fields = {
    ...ids,
    ...node,
    spec: { ...job, job, cron: '0 0 29 2 *' },
    definition,
    definitions: [definition],
    kind: 'workdays',
    set: 'all',
    specs: [job],
    submissions: [{ specs: [job] }],
    filter: { queue: 'blue' },
    priority: 1,
    settings: {},
    limitKey: 'acme',
    limits: {},
    fencingToken: 1,
    fromMs: 1,
    toMs: 2,
    hello: node,
    node,
    member: node,
  };
  const overrides: Readonly<Record<string, object>> = {
    sendMessage: { spec: null, topic: 'add' },
    changeJob: { fencingToken: undefined },
    downloadValue: { scheduleId: '' },
    setLimit: { settings: { queues: ['blue'] } },
  };
  const methods = [...METHODS].map(([name, { path, requestSerialize }]) => ({
    name,
    verb: 'gRPC',
    path,
    body: requestSerialize({ ...fields, ...overrides[name] }),
  }));
  const routes = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([verb, { operationId, requestBody }]) => {
      const name = METHODS_OF_ROUTES[operationId] ?? operationId;
      const example = HARMLESS_BODIES[name] ?? requestBody?.content['application/json']?.example;
      const filled = path.replace(/\{(\w+)\}/g, (_all, id: string) => ids[id] ?? '') + (QUERIES[name] ?? '');
      return {
        name,
        verb: verb.toUpperCase(),
        path: filled,
        body: example === undefined ? undefined : Buffer.from(JSON.stringify(example)),
      };
    }),
  );
  // A webhook is opened by its own key, and by no token or certificate.
  return [...methods, ...routes.filter(({ name }) => name !== 'deliverWebhook')];
}

export function callEndpoint(caller: RawCaller, { verb, path, body }: Endpoint, token = '') {
  // Coordinators set the `synod-relayed` header on calls that they forward to each other. Send it from this ordinary
  // caller too, to check that it grants no extra access.
  return verb === 'gRPC'
    ? caller.grpc(path, body ?? Buffer.of(), token, { 'synod-relayed': '1' })
    : caller.http(verb, path, token, body);
}
