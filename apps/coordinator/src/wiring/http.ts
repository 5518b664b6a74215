import type { Logger, Timers } from '@synod/base';
import type { ExposedMetrics } from '@synod/observability';
import type { RpcSecurity } from '@synod/rpc';
import { buildDocument } from '../api/http/document.js';
import type { OpenApiDocument } from '../api/http/document.js';
import type { HealthModules } from '../api/http/health.js';
import type { MemberOrigins } from '../api/http/member-origins.js';
import { MessageSchemas } from '../api/http/message-schemas.js';
import { toProblem } from '../api/http/problems.js';
import type { Route } from '../api/http/route.js';
import { accessRoutes } from '../api/http/routes/access.js';
import { jobSetRoutes } from '../api/http/routes/job-sets.js';
import { jobRoutes } from '../features/jobs/submit-route.js';
import { notificationRoutes } from '../api/http/routes/notifications.js';
import { operationsRoutes } from '../api/http/operations-routes.js';
import { queueRoutes } from '../api/http/routes/queues.js';
import { scheduleRoutes } from '../api/http/routes/schedules.js';
import { sessionRoutes } from '../api/http/session-routes.js';
import { streamRoutes } from '../features/logs/logs-route.js';
import type { StreamModules } from '../features/logs/logs-route.js';
import { workerAndClusterRoutes } from '../api/http/routes/workers.js';
import { createHttpServer } from '../api/http/server.js';
import type { HttpServer } from '../api/http/server.js';
import { UnaryRoutes } from '../api/http/unary-route.js';
import type { ServiceHandlers } from '../api/http/unary-route.js';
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
