import type { Logger, Timers } from '@synod/base';
import type { ExposedMetrics } from '@synod/observability';
import type { RpcSecurity } from '@synod/rpc';
import { buildDocument } from '../http/document.js';
import type { OpenApiDocument } from '../http/document.js';
import type { HealthModules } from '../http/health.js';
import type { MemberOrigins } from '../http/member-origins.js';
import { MessageSchemas } from '../http/message-schemas.js';
import { toProblem } from '../http/problems.js';
import type { Route } from '../http/route.js';
import { accessRoutes } from '../http/routes/access.js';
import { jobSetRoutes } from '../http/routes/job-sets.js';
import { jobRoutes } from '../http/routes/jobs.js';
import { notificationRoutes } from '../http/routes/notifications.js';
import { operationsRoutes } from '../http/routes/operations.js';
import { queueRoutes } from '../http/routes/queues.js';
import { scheduleRoutes } from '../http/routes/schedules.js';
import { sessionRoutes } from '../http/routes/session.js';
import { streamRoutes } from '../http/routes/streams.js';
import type { StreamModules } from '../http/routes/streams.js';
import { workerAndClusterRoutes } from '../http/routes/workers.js';
import { createHttpServer } from '../http/server.js';
import type { HttpServer } from '../http/server.js';
import { UnaryRoutes } from '../http/unary-route.js';
import type { ServiceHandlers } from '../http/unary-route.js';
import type { Access } from './access.js';
import type { ClientDoor } from './server.js';

export interface HttpModules extends Omit<StreamModules, 'problem'> {
  /** By the name of their gRPC service. */
  readonly handlers: Readonly<Record<string, ServiceHandlers>>;
  readonly describe: ClientDoor['describe'];
  readonly access: Access;
  readonly clusterId: string;
  readonly origins: MemberOrigins;
  readonly health: HealthModules;
  readonly starting: () => boolean;
  readonly stopping: () => boolean;
  readonly metrics: ExposedMetrics;
  readonly version: string;
  readonly address: string;
  readonly security: RpcSecurity;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** The HTTP server of a coordinator, over the handlers that answer gRPC; it listens when asked to. */
export function buildHttp(modules: HttpModules): HttpServer {
  const { routes, document } = describeHttp(modules);
  return createHttpServer({ ...modules, ...modules.access, routes, document });
}

/** What the server serves, and the document that says so. */
export function describeHttp(modules: HttpModules): {
  readonly routes: readonly Route[];
  readonly document: OpenApiDocument;
} {
  const schemas = new MessageSchemas();
  const unary = new UnaryRoutes(schemas, modules.handlers);
  const problem = (error: unknown) => toProblem(error, modules);
  const routes = [
    ...jobRoutes(unary, schemas),
    ...jobSetRoutes(unary),
    ...streamRoutes({ ...modules, problem }, schemas),
    ...scheduleRoutes(unary),
    ...queueRoutes(unary),
    ...workerAndClusterRoutes(unary),
    ...notificationRoutes(unary),
    ...accessRoutes(unary),
    ...sessionRoutes(modules.clusterId),
    ...operationsRoutes({ ...modules, document: () => document }),
  ];
  const document = buildDocument(routes, schemas.schemas, modules.version);
  return { routes, document };
}
