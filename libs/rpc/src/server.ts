import type { Server as TlsServer } from 'node:tls';
import { Server } from '@grpc/grpc-js';
import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import { HealthImplementation } from 'grpc-health-check';
import { formatAddress } from '@synod/base';
import type { Logger } from '@synod/base';
import type { StatusDescription } from '@synod/wire';
import { parseAddress } from './address.js';
import { bindHostFor } from './bind-host.js';
import type { CallGuard } from './admission.js';
import { quietGrpc } from './grpc-logging.js';
import type { AnyHandler, Handlers, ServiceConstructor } from './handlers.js';
import { onHandshakeRefused } from './handshakes.js';
import type { HandshakeRefused } from './handshakes.js';
import {
  FLOW_CONTROL_WINDOW_BYTES,
  MAX_MESSAGE_BYTES,
  SERVER_KEEPALIVE_TIME_MS,
  SERVER_KEEPALIVE_TIMEOUT_MS,
} from './limits.js';
import { addReflection } from './reflection.js';
import { checkedDeserializer } from './refused-requests.js';
import type { RequestCheck } from './refused-requests.js';
import { RpcSetupError } from './rpc-error.js';
import { serverCredentials } from './security.js';
import type { RpcSecurity } from './security.js';
import { toGrpcHandler } from './server-methods.js';
import type { MethodSettings } from './server-methods.js';
import { strictGuard, strictPathOf } from './strict-calls.js';

export interface RpcServerOptions {
  readonly security: RpcSecurity;
  /** Unexpected failures of handlers are logged here. */
  readonly logger?: Logger;
  /** Maps the app's own errors to statuses. Returns undefined for an unknown error. */
  readonly describe?: (error: unknown) => StatusDescription | undefined;
  /**
   * Returns the access check for a method path such as `/synod.v1.JobService/GetJob`, or undefined if the method needs
   * none. Called once per method.
   */
  readonly guard?: (path: string) => CallGuard | undefined;
  /** Returns the check that each request of a method passes before it is decoded. Called once per method. */
  readonly requestCheck?: (path: string) => RequestCheck | undefined;
  /** Called for each call that ends with an error. */
  readonly failed?: MethodSettings['failed'];
  readonly handshakeRefused?: HandshakeRefused;
  /** Whether to serve gRPC reflection, which gives the schema to tools such as grpcurl. Default true. */
  readonly reflection?: boolean;
  /** Whether a server with a CA file demands client certificates. Default true. */
  readonly asksForCertificates?: boolean;
}

export interface RpcServer {
  /** Adds a service; call it before {@link listen}. Every method needs a handler, which may be `unimplemented`. */
  addService<S extends ServiceConstructor>(service: S, handlers: NoInfer<Handlers<S>>): RpcServer;
  /**
   * Listens on `host:port`, and resolves with the bound address. Port 0 picks a free port. `localhost` is bound as
   * 127.0.0.1. Rejects with an {@link RpcSetupError} whose code is `insecureAddress`, `addressInUse`,
   * `addressUnavailable`, `addressInvalid` or one of the TLS codes.
   */
  listen(address: string): Promise<string>;
  /**
   * Sets the status that gRPC health checks report for a service, such as `synod.v1.JobService`. An empty name means
   * the whole server. A status is unknown until it is set.
   */
  setServing(service: string, serving: boolean): void;
  /** Refuses new calls, gives running calls `graceMs` to finish, then ends them. Safe to call twice. */
  stop(graceMs: number): Promise<void>;
}

const SERVER_OPTIONS = {
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
  'grpc.max_send_message_length': MAX_MESSAGE_BYTES,
  'grpc.keepalive_time_ms': SERVER_KEEPALIVE_TIME_MS,
  'grpc.keepalive_timeout_ms': SERVER_KEEPALIVE_TIMEOUT_MS,
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
  // Turn off channelz, gRPC's debugging statistics. It adds work for every message, and Synod doesn't use it.
  'grpc.enable_channelz': 0,
} as const;

export function createRpcServer(options: RpcServerOptions): RpcServer {
  quietGrpc();
  return new GrpcServer(options);
}

class GrpcServer implements RpcServer {
  readonly #options: RpcServerOptions;
  readonly #server = new Server(SERVER_OPTIONS);
  readonly #health = new HealthImplementation();
  readonly #healthNames = new Set<string>();
  readonly #boundAddresses: string[] = [];
  #stopping: Promise<void> | undefined;

  constructor(options: RpcServerOptions) {
    this.#options = options;
    this.#health.addToServer(this.#server);
    if (options.reflection ?? true) addReflection(this.#server);
  }

  addService<S extends ServiceConstructor>(service: S, handlers: NoInfer<Handlers<S>>): RpcServer {
    const definition = { ...(service.service as ServiceDefinition) };
    const byName = handlers as unknown as Readonly<Record<string, AnyHandler>>;
    const implementation: UntypedServiceImplementation = {};
    const { describe, logger, guard, requestCheck, failed } = this.#options;
    for (const [name, method] of Object.entries(definition)) {
      const { path, originalName } = method;
      const handler = byName[originalName ?? name];
      if (handler === undefined) throw new TypeError(`no handler for ${path}`);
      const deserialize = 'takesBytes' in handler ? (bytes: Buffer) => bytes : method.requestDeserialize;
      const served = {
        ...method,
        requestDeserialize: checkedDeserializer(deserialize, requestCheck?.(path)),
        ...('returnsBytes' in handler && { responseSerialize: (bytes: Buffer) => bytes }),
      };
      const serve = (key: string, at: string, callGuard: CallGuard | undefined): void => {
        definition[key] = { ...served, path: at };
        const call = toGrpcHandler(path, handler, { describe, logger, failed, guard: callGuard });
        if (call !== undefined) implementation[key] = call;
      };
      const accessGuard = guard?.(path);
      serve(name, path, accessGuard);
      serve(`${name}Strict`, strictPathOf(path), strictGuard(accessGuard));
    }
    this.#server.addService(definition, implementation);
    return this;
  }

  async listen(address: string): Promise<string> {
    if (this.#stopping !== undefined) {
      throw new RpcSetupError({ code: 'serverStopped' }, 'The server was stopped: create a new one.');
    }
    const { host, port } = parseAddress(address);
    const credentials = serverCredentials(address, this.#options.security, this.#options.asksForCertificates);
    const bindHost = await bindHostFor(host);
    const bound = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(formatAddress({ host: bindHost, port }), credentials, (error, boundPort) => {
        if (error === null) resolve(boundPort);
        else reject(bindFailure(address, error));
      });
    });
    const { handshakeRefused } = this.#options;
    // grpc-js doesn't expose its listening servers, so read a private field.
    const { http2Servers } = this.#server as unknown as { readonly http2Servers: ReadonlyMap<TlsServer, unknown> };
    if (handshakeRefused) for (const server of http2Servers.keys()) onHandshakeRefused(server, handshakeRefused);
    const boundAddress = formatAddress({ host: bindHost, port: bound });
    this.#boundAddresses.push(boundAddress);
    return boundAddress;
  }

  setServing(service: string, serving: boolean): void {
    this.#healthNames.add(service);
    this.#health.setStatus(service, serving ? 'SERVING' : 'NOT_SERVING');
  }

  stop(graceMs: number): Promise<void> {
    this.#stopping ??= this.#shutDown(graceMs);
    return this.#stopping;
  }

  #shutDown(graceMs: number): Promise<void> {
    for (const name of this.#healthNames) this.#health.setStatus(name, 'NOT_SERVING');
    // Close the connections with grpc-js's `drain`, and not with `forceShutdown`. This server turns off gRPC's
    // debugging statistics (channelz), and in grpc-js 1.14 `forceShutdown` then closes no connections. Open streams
    // would keep the server running forever. Call `drain` before `tryShutdown`, because `drain` skips connections that
    // are already closing.
    const drain = (afterMs: number) => this.#boundAddresses.forEach((address) => this.#server.drain(address, afterMs));
    drain(graceMs);
    return new Promise((resolve) => {
      // Close the remaining connections repeatedly. One call of grpc-js's `drain` isn't enough, because it misses
      // connections that are still in their handshake.
      const sweep = () => {
        drain(0);
        timer = setTimeout(sweep, SWEEP_INTERVAL_MS);
      };
      let timer = setTimeout(sweep, graceMs);
      this.#server.tryShutdown(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }
}

/** How often a stopping server checks for remaining connections, in milliseconds. */
const SWEEP_INTERVAL_MS = 100;

/** Classifies a bind error by its message, since grpc-js gives no error code. */
function bindFailure(address: string, cause: Error): RpcSetupError {
  const text = cause.message;
  if (text.includes('EADDRINUSE')) {
    return new RpcSetupError(
      { code: 'addressInUse', address },
      `${address} is in use: stop the process that listens there (ss -ltnp shows it) or choose another port.`,
      { cause },
    );
  }
  return new RpcSetupError(
    { code: 'addressUnavailable', address },
    `Can't listen at ${address}: it must be an address of this host, and a port that this user may open. (${text})`,
    { cause },
  );
}
