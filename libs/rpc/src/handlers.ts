import type {
  Client,
  ClientDuplexStream,
  ClientReadableStream,
  ClientWritableStream,
  ServerDuplexStream,
  ServerReadableStream,
  ServerWritableStream,
} from '@grpc/grpc-js';
import type { CallContext } from './call-context.js';

export interface UnaryHandler<Request, Response> {
  readonly kind: 'unary';
  readonly handle: (request: Request, call: CallContext) => Promise<Response> | Response;
  /** The handler receives the request as raw bytes. See {@link encodedUnary}. */
  readonly takesBytes?: true;
  /** The handler returns the response already encoded. */
  readonly returnsBytes?: true;
}

export interface ServerStreamHandler<Request, Response> {
  readonly kind: 'serverStream';
  readonly handle: (
    request: Request,
    stream: ServerWritableStream<Request, Response>,
    call: CallContext,
  ) => Promise<void> | void;
}

export interface ClientStreamHandler<Request, Response> {
  readonly kind: 'clientStream';
  readonly handle: (stream: ServerReadableStream<Request, Response>, call: CallContext) => Promise<Response> | Response;
}

export interface BidiHandler<Request, Response> {
  readonly kind: 'bidi';
  readonly handle: (stream: ServerDuplexStream<Request, Response>, call: CallContext) => Promise<void> | void;
  /** The handler receives each request as raw bytes. See {@link encodedBidi}. */
  readonly takesBytes?: true;
}

/** Marks a method that the server doesn't implement. Calls to it fail with the gRPC status UNIMPLEMENTED. */
export interface UnimplementedHandler {
  readonly kind: 'unimplemented';
}

export type AnyHandler =
  | UnaryHandler<never, unknown>
  | ServerStreamHandler<never, unknown>
  | ClientStreamHandler<never, unknown>
  | BidiHandler<never, unknown>
  | UnimplementedHandler;

/** Answers one request with one response. */
export function unary<Request, Response>(
  handle: UnaryHandler<Request, Response>['handle'],
): UnaryHandler<Request, Response> {
  return { kind: 'unary', handle };
}

/** Like {@link unary}, but passes raw bytes, so that the handler can decode a very large request incrementally. */
export function encodedUnary<Request, Response>(
  handle: UnaryHandler<Uint8Array, Response>['handle'],
): UnaryHandler<Request, Response> {
  return { kind: 'unary', handle: handle as unknown as UnaryHandler<Request, Response>['handle'], takesBytes: true };
}

/**
 * Creates a handler that answers one request with a stream of responses.
 *
 * If `handle` returns a promise, the stream ends when the promise settles, and a rejection fails the call. An `async`
 * handler that sends from event listeners must therefore await {@link closed}, or the stream ends too early.
 *
 * If `handle` returns nothing, it must end the stream itself, with `stream.end()` or `call.fail(error)`.
 */
export function serverStream<Request, Response>(
  handle: ServerStreamHandler<Request, Response>['handle'],
): ServerStreamHandler<Request, Response> {
  return { kind: 'serverStream', handle };
}

/** Receives a stream of requests and answers once. */
export function clientStream<Request, Response>(
  handle: ClientStreamHandler<Request, Response>['handle'],
): ClientStreamHandler<Request, Response> {
  return { kind: 'clientStream', handle };
}

/**
 * Creates a handler that receives a stream of requests and sends a stream of responses. {@link serverStream} describes
 * when the response stream ends.
 */
export function bidi<Request, Response>(
  handle: BidiHandler<Request, Response>['handle'],
): BidiHandler<Request, Response> {
  return { kind: 'bidi', handle };
}

/** Like {@link bidi}, but passes raw bytes, so that the handler can decode a very large request incrementally. */
export function encodedBidi<Request, Response>(
  handle: BidiHandler<Uint8Array, Response>['handle'],
): BidiHandler<Request, Response> {
  return { kind: 'bidi', handle, takesBytes: true };
}

/** The handler for a method that a server doesn't implement. */
export const unimplemented: UnimplementedHandler = { kind: 'unimplemented' };

/** A generated client constructor with its service definition, such as `services.JobService`. */
export interface ServiceConstructor<C extends Client = Client> {
  new (...args: ConstructorParameters<typeof Client>): C;
  readonly service: object;
}

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- only the shape of the call counts here
type Any = any;
type CallOf<Method> = Method extends (...args: Any) => infer Call ? Call : never;

type HandlerOf<Method, Definition> = Definition extends {
  responseSerialize(value: infer Response): Any;
  requestDeserialize(bytes: Any): infer Request;
}
  ? CallOf<Method> extends ClientDuplexStream<Any, Any>
    ? BidiHandler<Request, Response>
    : CallOf<Method> extends ClientReadableStream<Any>
      ? ServerStreamHandler<Request, Response>
      : CallOf<Method> extends ClientWritableStream<Any>
        ? ClientStreamHandler<Request, Response>
        : UnaryHandler<Request, Response>
  : never;

/** Names of the methods of a service definition, without its index signature. */
type MethodNames<Definition> = keyof {
  [Name in keyof Definition as string extends Name ? never : Name extends string ? Name : never]: true;
} &
  string;

/**
 * One handler for each method of a service, keyed by the method's camelCase name. Don't rename the keys with an `as`
 * clause: TypeScript would then stop inferring the parameter types of the handler functions.
 */
export type Handlers<S extends ServiceConstructor> = {
  readonly [Name in Uncapitalize<MethodNames<S['service']>>]:
    | HandlerOf<InstanceType<S>[Name & keyof InstanceType<S>], S['service'][Capitalize<Name> & keyof S['service']]>
    | UnimplementedHandler;
};
