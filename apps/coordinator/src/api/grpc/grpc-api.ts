import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { apiError, createRpcServer } from '@synod/rpc';
import type { RpcSecurity, RpcServer, ServiceConstructor } from '@synod/rpc';
import { services } from '@synod/wire';
import type { Kernel } from '../../kernel/kernel.js';
import type { AccessCheck } from '../access/access-check.js';
import { methodAt } from '../access/permissions.js';
import { permissionsOf } from '../api-permissions.js';
import type { DescribeError } from '../describe-refusal.js';
import type { RpcName, Rpcs } from '../rpc.js';
import { admittedHandler } from './admitted-handler.js';
import { handlerWithRoom } from './handler-with-room.js';
import { requestCheck } from './request-check.js';
import { slicedHandler } from './sliced-handler.js';

export interface GrpcApiOptions {
  readonly rpcs: Rpcs;
  readonly accessCheck: AccessCheck;
  readonly describe: DescribeError;
  readonly security: RpcSecurity;
  /** If true, the server asks for no client certificate, and serves only signing in and callers with a valid token. */
  readonly isTokenListener?: boolean;
}

/** The service names that the gRPC health check reports on. The empty name stands for the whole server. */
const HEALTH_NAMES = ['', 'synod.v1.JobService', 'synod.v1.AgentService'];

/** The gRPC server with all services. It doesn't listen yet. */
export function createGrpcApi(kernel: Kernel, options: GrpcApiOptions): RpcServer {
  const { rpcs, accessCheck, describe, security, isTokenListener = false } = options;
  const { gate, handshakeRefused } = accessCheck;
  const permissions = permissionsOf(rpcs);
  const server = createRpcServer({
    security,
    logger: kernel.logger,
    describe,
    handshakeRefused,
    requestCheck,
    asksForCertificates: !isTokenListener,
    reflection: !isTokenListener,
    guard: (path) => {
      const permission = permissions.get(methodAt(path));
      const takesTokens = permission && (permission.roles.length > 0 || permission.isSignIn || permission.forPods);
      if (isTokenListener && !takesTokens) return refuseWithoutCertificate;
      const guard = gate.guard(methodAt(path), permission);
      return (call) => guard(call, isTokenListener);
    },
    failed: (call, status) => gate.failed(call, status),
  });
  // Pass the same map of all handlers to every gRPC service. Each service uses only the handlers whose names match its
  // methods.
  const handlers = Object.fromEntries(
    Object.entries(rpcs).map(([name, { handler }]) => {
      const rpc = name as RpcName;
      return [rpc, admittedHandler(rpc, handlerWithRoom(slicedHandler(rpc, handler)), kernel.workingMemory)];
    }),
  );
  for (const service of Object.values<ServiceConstructor>(services)) server.addService(service, handlers);

  kernel.leadership.onChange(({ leader, serving }) => {
    const follows = leader !== undefined && leader !== kernel.identity.nodeId;
    const usable = serving || (follows && kernel.view.featureLevel >= MIN_SERVING_LEVEL);
    for (const name of HEALTH_NAMES) server.setServing(name, usable);
  });
  return server;
}

function refuseWithoutCertificate(): never {
  const message = 'This address serves only callers with a token: call the address of --listen, with a certificate.';
  throw apiError('CERTIFICATE_NEEDED', message);
}
