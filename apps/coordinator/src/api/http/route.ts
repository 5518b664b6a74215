import type { CallContext } from '@synod/rpc';
import type { JsonSchema } from './message-schemas.js';
import type { FieldNames } from './problems.js';

/** The request as a route's handler receives it, already validated against the route's schemas. */
export interface RouteInput {
  readonly path: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, unknown>>;
  /**
   * The request's values for the headers that the route declares. The keys are spelled as in the route's declaration.
   */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** The parsed JSON body, or an empty object if the request has no body. */
  readonly body: Readonly<Record<string, unknown>>;
  /** The body's bytes, if the route declares a `rawBody`. Otherwise empty. */
  readonly rawBody: Buffer;
  /** The body as it arrives, if the route's `rawBody` is streamed. */
  readonly streamedBody?: StreamedBody;
  /** The value of the `Accept` header. */
  readonly accept: string;
  /** Whether the caller uses TLS, either to this server or to a proxy in front of it. */
  readonly isSecure: boolean;
  /**
   * Who is calling, and the request's deadline. `call.signal` aborts when the client disconnects or this coordinator
   * stops.
   */
  readonly call: CallContext;
}

export interface StreamedBody {
  readonly sizeBytes: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** A route's response: JSON, text, or a stream of chunks. */
export type RouteAnswer =
  | { readonly status: number; readonly json: unknown; readonly headers?: Readonly<Record<string, string>> }
  | { readonly status: number; readonly text: string; readonly contentType: string }
  | {
      readonly status: number;
      readonly chunks: AsyncIterable<Uint8Array | string>;
      readonly contentType: string;
      readonly headers?: Readonly<Record<string, string>>;
    };

export interface Parameter {
  readonly schema: JsonSchema;
  readonly description?: string;
  readonly required?: boolean;
}

export interface RouteResponse {
  readonly description: string;
  /** The schema of the response body, by media type. */
  readonly content?: Readonly<Record<string, JsonSchema>>;
  readonly headers?: Readonly<Record<string, Parameter>>;
}

export interface RouteBody {
  readonly schema: JsonSchema;
  /** A working example body for the OpenAPI document. */
  readonly example: unknown;
  readonly required: boolean;
  readonly maxBytes?: number;
  /**
   * For a body that may have one of several forms (an `anyOf` schema), returns the index of the form that the caller
   * meant. Validation errors are then reported for that form only.
   */
  readonly formOf?: (body: unknown) => number;
}

/** A body that is a file rather than JSON. */
export interface RawBody {
  /** The accepted media types. They must include {@link BYTES_TYPE}, which the OpenAPI document names. */
  readonly mediaTypes: readonly [string, ...string[]];
  readonly maxBytes: number;
  /** If true, the route reads the body while it arrives, and accepts any media type. */
  readonly isStreamed?: true;
}

/**
 * One HTTP method on one path, with its inputs, responses and handler. The OpenAPI document and the request validation
 * are generated from routes.
 */
export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path in OpenAPI notation, such as `/v1/jobs/{jobId}:cancel`. */
  readonly path: string;
  /** The OpenAPI operation id. For the first route of an RPC, this is the RPC's name. */
  readonly operationId: string;
  /** The RPC whose permission applies, if its name is not `operationId`. */
  readonly rpc?: string;
  readonly tag: string;
  readonly summary: string;
  readonly description?: string;
  readonly pathParameters?: Readonly<Record<string, Parameter>>;
  readonly query?: Readonly<Record<string, Parameter>>;
  readonly headers?: Readonly<Record<string, Parameter>>;
  readonly body?: RouteBody;
  /** Replaces `body` for a route that receives a file. */
  readonly rawBody?: RawBody;
  readonly responses: Readonly<Record<number, RouteResponse>>;
  /** The error statuses that this route can return, besides those common to all routes. */
  readonly problems?: readonly number[];
  readonly fieldNames?: FieldNames;
  readonly handle: (input: RouteInput) => Promise<RouteAnswer> | RouteAnswer;
}

/** What the OpenAPI document says about a route. */
export type Operation = Omit<Route, 'handle'>;

/** The size limit of a JSON body, unless the route sets its own. */
export const BODY_MAX_BYTES = 1024 * 1024;

/**
 * The size limit of a JSON body that holds job specs. The jobs may take 4 MiB in the log, and their JSON form can be
 * larger.
 */
export const JOBS_BODY_MAX_BYTES = 8 * 1024 * 1024;

/** The OpenAPI tag of the monitoring routes, such as health checks and metrics. */
export const OPERATIONS_TAG = 'operations';

export const BYTES_TYPE = 'application/octet-stream';
/** The schema of a binary body. Some OpenAPI generators drop a body that lacks this schema or {@link BYTES_TYPE}. */
export const BYTES_SCHEMA: JsonSchema = { type: 'string', format: 'binary' };
