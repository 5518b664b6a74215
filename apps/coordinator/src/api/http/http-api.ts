import type { ExposedMetrics } from '@synod/observability';
import { callUnary } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { Kernel } from '../../kernel/kernel.js';
import { whyNoLeader } from '../../kernel/replica/fitness.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { AccessCheck } from '../access/access-check.js';
import { permissionsOf } from '../api-permissions.js';
import type { DescribeError } from '../describe-refusal.js';
import type { RouteTools, RpcName, Rpcs } from '../rpc.js';
import { buildDocument } from './document.js';
import type { OpenApiDocument } from './document.js';
import type { HealthModules } from './health.js';
import type { HttpServer } from './listener.js';
import { MemberOrigins } from './member-origins.js';
import { MessageSchemas } from './message-schemas.js';
import { operationsRoutes } from './operations-routes.js';
import { toProblem } from './problems.js';
import { publicUrlOf } from './public-url.js';
import type { Route } from './route.js';
import { createHttpServer } from './server.js';
import { sessionRoutes } from './session-routes.js';
import { UnaryRoutes } from './unary-route.js';
import type { UnaryRoute } from './unary-route.js';
import { WEBHOOK_OPERATION } from './webhook-operation.js';
import type { WebhookReceiver } from './webhook-route.js';

export interface HttpApiOptions {
  readonly rpcs: Rpcs;
  /**
   * The order in which the OpenAPI document lists routes, given as RPC names. Routes of RPCs that are not named here
   * come last.
   */
  readonly routeOrder: readonly string[];
  readonly webhooks: WebhookReceiver;
  readonly accessCheck: AccessCheck;
  readonly describe: DescribeError;
  readonly metrics: ExposedMetrics;
  readonly origins: MemberOrigins;
  readonly address: string;
  readonly security: RpcSecurity;
  readonly version: string;
  /** Whether a caller with a token needs no client certificate even in an open cluster. */
  readonly tokensSuffice: boolean;
  /** The value of `--console-url`. */
  readonly consoleUrl: string | undefined;
  readonly starting: () => boolean;
  readonly stopping: () => boolean;
  readonly startup: HealthModules['startup'];
}

/**
 * Creates the HTTP server, which serves the same RPC handlers as the gRPC server. The caller must start it listening.
 */
export function createHttpApi(kernel: Kernel, options: HttpApiOptions): HttpServer {
  const { rpcs, accessCheck, describe, metrics, address, security, starting, stopping } = options;
  const { timers, logger } = kernel;
  const { clusterId, nodeId: coordinatorId } = kernel.identity;
  const health: HealthModules = {
    coordinatorId,
    stopping,
    startup: options.startup,
    own: () => kernel.status(),
    whyNoLeader: () => whyNoLeader(coordinatorId, kernel.replicaStatus(), kernel.clock.monotonicMs()),
  };
  const publicUrl = options.consoleUrl === undefined ? undefined : publicUrlOf(options.consoleUrl);
  const basePath = publicUrl?.basePath ?? '';
  const schemas = new MessageSchemas();
  const routes: readonly Route[] = [
    ...rpcRoutes(rpcs, options.routeOrder, schemas, (error) => toProblem(error, { describe, logger })),
    ...sessionRoutes(clusterId, basePath),
    ...operationsRoutes({ health, metrics, document: () => document }),
  ];
  const document: OpenApiDocument = buildDocument(
    [...routes, WEBHOOK_OPERATION],
    schemas.schemas,
    options.version,
    basePath,
  );
  return createHttpServer({
    routes,
    document,
    webhooks: options.webhooks,
    workingMemory: kernel.workingMemory,
    permissions: permissionsOf(rpcs),
    gate: accessCheck.gate,
    handshakeRefused: accessCheck.handshakeRefused,
    origins: options.origins,
    tokensSuffice: options.tokensSuffice,
    publicUrl,
    clusterId,
    describe,
    metrics,
    address,
    security,
    starting,
    timers,
    logger,
  });
}

function rpcRoutes(
  rpcs: Rpcs,
  order: readonly string[],
  schemas: MessageSchemas,
  problem: RouteTools['problem'],
): Route[] {
  const unaryRoutes = new UnaryRoutes(schemas, rpcs);
  const position = (name: string): number => (order.includes(name) ? order.indexOf(name) : order.length);
  const names = (Object.keys(rpcs) as RpcName[]).sort((left, right) => position(left) - position(right));
  return names.flatMap((name) => {
    const { http } = rpcs[name];
    if (http === undefined) return [];
    const unaryRoute = (spec: UnaryRoute): Route => unaryRoutes.route(name, spec);
    if (typeof http !== 'function') return unaryRoute(http);
    return http({ schemas, unaryRoute, problem, call: (rpc, request, input) => unaryRoutes.call(rpc, request, input) });
  });
}

/** Tracks where the members serve the console. `ownUrl` returns the URL of this coordinator's server, once it listens. */
export function memberOrigins(
  kernel: Kernel,
  transport: Pick<Transport, 'clusterClient'>,
  ownUrl: () => string | undefined,
  consoleUrl: string | undefined,
): MemberOrigins {
  return new MemberOrigins({
    timers: kernel.timers,
    consoleUrl,
    ownUrl,
    others: () => kernel.members.otherIds,
    ask: async (id, deadlineMs) => {
      const client = transport.clusterClient(id);
      const { clusterId, member } = await callUnary(client, 'getMemberStatus', { brief: true }, { deadlineMs });
      return clusterId === kernel.identity.clusterId ? (member?.httpAddress ?? '') : '';
    },
  });
}
