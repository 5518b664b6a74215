import type { CallContext } from '@synod/rpc';
import type { JsonSchema } from './message-schemas.js';
import type { FieldNames } from './problems.js';

/** What of a request a route gets: of the form that its schemas demand. */
export interface RouteInput {
  readonly path: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, unknown>>;
  /** By the name under which the route declares it. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** An empty object when the request has none. */
  readonly body: Readonly<Record<string, unknown>>;
  /** What the client would rather have: the header `Accept`. */
  readonly accept: string;
  /** The caller uses TLS, to this server or to a proxy before it. */
  readonly isSecure: boolean;
  /** Who calls, and how long it waits. Its signal aborts when the client is gone, or this coordinator stops. */
  readonly call: CallContext;
}

/** An answer in JSON, or a stream of another kind. */
export type RouteAnswer =
  | { readonly status: number; readonly json: unknown; readonly headers?: Readonly<Record<string, string>> }
  | { readonly status: number; readonly text: string; readonly contentType: string }
  | { readonly status: number; readonly chunks: AsyncIterable<Uint8Array | string>; readonly contentType: string };

export interface Parameter {
  readonly schema: JsonSchema;
  readonly description?: string;
  readonly required?: boolean;
}

export interface RouteResponse {
  readonly description: string;
  /** By media type. */
  readonly content?: Readonly<Record<string, JsonSchema>>;
  readonly headers?: Readonly<Record<string, Parameter>>;
}

export interface RouteBody {
  readonly schema: JsonSchema;
  /** To begin with: a request that does something sensible. */
  readonly example: unknown;
  readonly required: boolean;
  readonly maxBytes?: number;
  /** Of a schema `anyOf`, the index of the form that a body is meant to have: what is wrong is said of that one. */
  readonly formOf?: (body: unknown) => number;
}

/** One method of one path: what it takes, what it answers, what it does. The document and the checks are made of it. */
export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** As in OpenAPI: `/v1/jobs/{jobId}:cancel`. */
  readonly path: string;
  /** The name of the RPC, if the route serves one. */
  readonly operationId: string;
  readonly tag: string;
  readonly summary: string;
  readonly description?: string;
  readonly pathParameters?: Readonly<Record<string, Parameter>>;
  readonly query?: Readonly<Record<string, Parameter>>;
  readonly headers?: Readonly<Record<string, Parameter>>;
  readonly body?: RouteBody;
  readonly responses: Readonly<Record<number, RouteResponse>>;
  /** Statuses of problems besides those that every route has. */
  readonly problems?: readonly number[];
  readonly fieldNames?: FieldNames;
  readonly handle: (input: RouteInput) => Promise<RouteAnswer> | RouteAnswer;
}

/** JSON bodies, unless a route says otherwise. */
export const BODY_MAX_BYTES = 1024 * 1024;

/** Of routes for the machines that look after a coordinator. */
export const OPERATIONS_TAG = 'operations';
