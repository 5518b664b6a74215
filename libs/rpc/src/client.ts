import { connectivityState, Metadata, status } from '@grpc/grpc-js';
import type {
  CallOptions,
  ChannelCredentials,
  ChannelOptions,
  Client,
  ClientUnaryCall,
  requestCallback,
  ServiceDefinition,
  ServiceError,
} from '@grpc/grpc-js';
import { parseAddress } from './address.js';
import { BackgroundCredentials } from './background-credentials.js';
import { USER_AGENT } from './known-fields.js';
import { withToken } from './bearer.js';
import { clusterKeyIn } from './cluster-key.js';
import { HandshakeLimitedCredentials, limitWaitForConnection } from './connect-limit.js';
import { quietGrpc } from './grpc-logging.js';
import type { ServiceConstructor } from './handlers.js';
import {
  CLIENT_KEEPALIVE_TIME_MS,
  CLIENT_KEEPALIVE_TIMEOUT_MS,
  CONNECT_TIMEOUT_MS,
  DEFAULT_DEADLINE_MS,
  FLOW_CONTROL_WINDOW_BYTES,
  MAX_DEADLINE_MS,
  MAX_MESSAGE_BYTES,
  RECONNECT_BACKOFF_INITIAL_MS,
  RECONNECT_BACKOFF_MAX_MS,
} from './limits.js';
import { LocalClusterCredentials } from './local-cluster/credentials.js';
import { mayBeLocalCluster } from './local-cluster/lookup.js';
import { rpcError } from './rpc-error.js';
import type { RpcError } from './rpc-error.js';
import { channelCredentials, localSecretOf } from './security.js';
import type { RpcSecurity } from './security.js';
import { toRpcError } from './status-details.js';
import { strictWhenNeeded } from './strict-calls.js';
import { limitTcpConnect } from './tcp-connect-limit.js';
import { withTokenFrom } from './token-source.js';
import { withIdentity } from './write-identity.js';
import type { WriteIdentity } from './write-identity.js';

export interface ConnectOptions {
  /**
   * If true, this client opens its own connection. By default, grpc-js shares one connection among all clients of an
   * address. Heartbeats use this option, so that they are not delayed behind large transfers of job output.
   */
  readonly ownConnection?: boolean;
  /**
   * If true (the default), the client sends keepalive pings to detect a dead server. Setting it to false requires
   * `ownConnection`. The connection for worker heartbeats sets it to false: an unanswered heartbeat reveals a dead
   * server sooner than a ping would, and pings would double the cost of the heartbeats.
   */
  readonly keepalive?: boolean;
  /** If true, an open call doesn't keep the process alive. Such clients share a connection only with each other. */
  readonly inBackground?: boolean;
  /**
   * If true, the client also connects to a coordinator of a local cluster that isn't serving yet. The founders of a group
   * need that, because none of them serves before all have answered.
   */
  readonly isFounding?: boolean;
}

const CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.primary_user_agent': USER_AGENT,
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
  'grpc.max_send_message_length': MAX_MESSAGE_BYTES,
  'grpc.keepalive_time_ms': CLIENT_KEEPALIVE_TIME_MS,
  'grpc.keepalive_timeout_ms': CLIENT_KEEPALIVE_TIMEOUT_MS,
  'grpc.initial_reconnect_backoff_ms': RECONNECT_BACKOFF_INITIAL_MS,
  'grpc.max_reconnect_backoff_ms': RECONNECT_BACKOFF_MAX_MS,
  'grpc.dns_min_time_between_resolutions_ms': RECONNECT_BACKOFF_MAX_MS,
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
  // Turn off gRPC's own retries: only the caller knows which calls are safe to repeat. This also avoids the cost of
  // buffering messages for a retry.
  'grpc.enable_retries': 0,
  // Don't look up gRPC service configs in DNS TXT records. Host names are resolved only to addresses.
  'grpc.service_config_disable_resolution': 1,
  // Ignore `http_proxy`. It is usually set for other programs, and the proxy may be unable to reach the cluster.
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
};

/**
 * Creates a client for the service at an address. It connects on the first call and reconnects by itself; `close()` it
 * when done. Throws RpcSetupError: `insecureAddress`, `addressInvalid`, `tls…`. A stream that has no connection after
 * `CONNECT_LIMIT_MS` fails with UNAVAILABLE.
 */
export function connect<C extends Client>(
  service: ServiceConstructor<C>,
  address: string,
  security: RpcSecurity,
  options: ConnectOptions = {},
): C {
  quietGrpc();
  parseAddress(address);
  const channelOptions = {
    ...CHANNEL_OPTIONS,
    ...limitTcpConnect(),
    ...(options.ownConnection === true ? OWN_CONNECTION : {}),
    ...(options.keepalive === false ? NO_KEEPALIVE : {}),
  };
  const key = clusterKeyIn(security);
  const interceptors = [
    ...(key ? [key.interceptor] : []),
    ...(security.token ? [withToken(security.token)] : []),
    ...(security.tokenSource ? [withTokenFrom(security.tokenSource)] : []),
    limitWaitForConnection(() => client.getChannel().getTarget()),
  ];
  const checked = withLocalClusterCheck(channelCredentials(address, security), address, security, options);
  const limited = new HandshakeLimitedCredentials(checked);
  const credentials = options.inBackground === true ? new BackgroundCredentials(limited) : limited;
  const client: C = new service(address, credentials, {
    ...channelOptions,
    interceptors,
    callInvocationTransformer: strictWhenNeeded(service.service as ServiceDefinition, interceptors),
  });
  return client;
}

/** Keeps a local cluster's token and its cluster key from whoever listens on the port of a dead coordinator. */
function withLocalClusterCheck(
  credentials: ChannelCredentials,
  address: string,
  security: RpcSecurity,
  { isFounding }: ConnectOptions,
): ChannelCredentials {
  const secret = localSecretOf(security);
  if (secret === undefined || isFounding === true || !mayBeLocalCluster(address)) return credentials;
  return new LocalClusterCredentials(credentials, address, secret);
}

const OWN_CONNECTION: ChannelOptions = { 'grpc.use_local_subchannel_pool': 1 };
const NO_KEEPALIVE: ChannelOptions = { 'grpc.keepalive_time_ms': -1 };

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- a method's other overloads don't matter here
type Any = any;

/**
 * The names of a gRPC client's unary (non-streaming) methods, in camelCase. A method counts as streaming if the object
 * that it returns has a `pipe` or `write` method.
 */
export type UnaryMethod<C> = {
  [Name in Exclude<keyof C & string, keyof Client>]: Name extends Uncapitalize<Name>
    ? C[Name] extends (argument: Any, callback: requestCallback<Any>) => infer Call
      ? Call extends { pipe: unknown } | { write: unknown }
        ? never
        : Name
      : never
    : never;
}[Exclude<keyof C & string, keyof Client>];

export type RequestOf<Method> = Method extends (request: infer Request, callback: requestCallback<Any>) => unknown
  ? Request
  : never;
export type ResponseOf<Method> = Method extends (request: Any, callback: requestCallback<infer Response>) => unknown
  ? Response
  : never;

export interface CallUnaryOptions {
  /** The call's timeout in milliseconds, which is also sent to the server. Default 10,000. Beyond 24 days, there is none. */
  readonly deadlineMs?: number;
  /** Cancels the call: it rejects with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  readonly metadata?: Metadata;
  /** Lets the cluster recognize the tries of one write. */
  readonly identity?: WriteIdentity | undefined;
  /** How long it may take to get a connection, in milliseconds; default 2,000. See `CONNECT_TIMEOUT_MS`. */
  readonly connectTimeoutMs?: number;
}

/**
 * Calls a unary method and resolves with the response. Rejects with {@link RpcError}, whose status is one of the
 * following. UNAVAILABLE: there was no connection (reason UNREACHABLE or CONNECT_TIMEOUT). DEADLINE_EXCEEDED: time ran
 * out (reason CONNECT_TIMEOUT if the call was never sent). CANCELLED: the caller cancelled. Any other failure is the
 * server's error.
 */
export function callUnary<C extends Client, Name extends UnaryMethod<C>>(
  client: C,
  method: Name,
  request: RequestOf<C[Name]>,
  options: CallUnaryOptions = {},
): Promise<ResponseOf<C[Name]>> {
  const {
    deadlineMs = DEFAULT_DEADLINE_MS,
    connectTimeoutMs = CONNECT_TIMEOUT_MS,
    signal,
    metadata,
    identity,
  } = options;
  if (signal?.aborted === true) return Promise.reject(cancelled());
  const callOptions: CallOptions = { deadline: deadlineAfter(deadlineMs) };
  return new Promise((resolve, reject) => {
    let connectTimedOut = false;
    const onAbort = () => call.cancel();
    const call = (client[method] as unknown as UntypedMethod).call(
      client,
      request,
      identity === undefined ? (metadata ?? new Metadata()) : withIdentity(metadata, identity),
      callOptions,
      (error, response) => {
        clearTimeout(connectTimer);
        signal?.removeEventListener('abort', onAbort);
        if (error === null) resolve(response as ResponseOf<C[Name]>);
        else if (connectTimedOut)
          reject(rpcError('UNAVAILABLE', 'CONNECT_TIMEOUT', noConnection(client, connectTimeoutMs)));
        else reject(failureOf(client, error, deadlineMs));
      },
    );
    const connectTimer = isReady(client)
      ? undefined
      : setTimeout(() => {
          connectTimedOut = !isReady(client);
          if (connectTimedOut) call.cancel();
        }, connectTimeoutMs);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

type UntypedMethod = (
  request: unknown,
  metadata: Metadata,
  options: CallOptions,
  callback: (error: ServiceError | null, response: unknown) => void,
) => ClientUnaryCall;

/** Converts a timeout in milliseconds to the deadline of a grpc-js call. A very long one gives no deadline. */
export function deadlineAfter(timeoutMs: number): number {
  return timeoutMs > MAX_DEADLINE_MS ? Infinity : Date.now() + Math.max(timeoutMs, 0);
}

/** Converts the error of a call with a deadline. A timeout without a connection gets the reason CONNECT_TIMEOUT. */
function failureOf(client: Client, error: ServiceError, deadlineMs: number): RpcError {
  if (error.code === status.DEADLINE_EXCEEDED && !isReady(client))
    return rpcError('DEADLINE_EXCEEDED', 'CONNECT_TIMEOUT', noConnection(client, deadlineMs));
  return toRpcError(error);
}

function isReady(client: Client): boolean {
  return client.getChannel().getConnectivityState(false) === connectivityState.READY;
}

function noConnection(client: Client, timeoutMs: number): string {
  const target = client.getChannel().getTarget();
  return `No connection to ${target} within ${timeoutMs} ms: is the host up, and does a firewall let the port through?`;
}

function cancelled() {
  return rpcError('CANCELLED', 'CANCELLED', 'The caller cancelled the call.');
}
