import type { JsonSchema } from './message-schemas.js';
import { PROBLEM_TYPE } from './problems.js';
import { BYTES_SCHEMA, BYTES_TYPE } from './route.js';
import type { Operation, Parameter, RouteResponse } from './route.js';

/** An OpenAPI 3.1 document. Only the fields that this code reads have precise types. */
export interface OpenApiDocument {
  readonly openapi: string;
  readonly info: Readonly<Record<string, unknown>>;
  readonly paths: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, JsonSchema>>; readonly securitySchemes: object };
  readonly [part: string]: unknown;
}

const PROBLEM_TEXTS: Readonly<Record<number, string>> = {
  400: 'The request is invalid: `violations` lists the fields and how to fix them.',
  401: 'Credentials are missing or wrong.',
  403: 'The request came from another web site, its Host header does not name this server, or the caller lacks permission.',
  404: 'The resource does not exist.',
  409: 'Not possible in the current state: the resource has changed, an idempotency key was used for another request, or a member of the cluster runs an older version.',
  410: 'The events after this cursor are no longer kept: `metadata.oldestCursor` is the oldest available cursor.',
  411: 'The header Content-Length is missing.',
  413: 'The body is too large.',
  415: 'The body has the wrong media type. Most routes take JSON.',
  429: 'The cluster is overloaded, or a limit is reached.',
  431: 'Path and headers are too large.',
  500: 'A bug: the log of the coordinator has the cause.',
  503: 'There is no leader at the moment, or this coordinator is shutting down: retry the same request, here or at another coordinator.',
};

/** The error statuses that every route can return. */
const COMMON = [400, 401, 403, 431, 500, 503];

const PROBLEM_SCHEMA: JsonSchema = {
  type: 'object',
  description: 'An error in the format of RFC 9457.',
  properties: {
    type: { type: 'string', description: 'Stable: programs match on it.', examples: ['urn:synod:problem:job-unknown'] },
    title: { type: 'string' },
    status: { type: 'integer' },
    detail: { type: 'string', description: 'For people: what happened and what to do next.' },
    code: { type: 'string', description: 'Stable, the same as the reason over gRPC.', examples: ['JOB_UNKNOWN'] },
    violations: {
      type: 'array',
      items: {
        type: 'object',
        properties: {
          field: { type: 'string' },
          description: { type: 'string' },
          reason: { type: 'string', description: 'Stable. Most violations have none.', examples: ['JOBS_TOO_LARGE'] },
        },
        required: ['field', 'description'],
      },
    },
    retryAfterMs: { type: 'integer', minimum: 0 },
    metadata: { type: 'object', additionalProperties: { type: 'string' } },
  },
  required: ['type', 'title', 'status', 'detail', 'code'],
};

/** Builds the OpenAPI document for the routes. Requests are validated against the schemas in this same document. */
export function buildDocument(
  routes: readonly Operation[],
  schemas: Readonly<Record<string, JsonSchema>>,
  version: string,
  basePath = '',
): OpenApiDocument {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const route of routes) (paths[route.path] ??= {})[route.method.toLowerCase()] = operationOf(route);
  return {
    openapi: '3.1.0',
    info: {
      title: 'Synod',
      version,
      description:
        'Jobs, schedules and queues over HTTP; any coordinator answers. 64-bit numbers are strings, bytes are base64, times are Unix milliseconds. ' +
        'In a request, a 64-bit number may be a number or a string of digits. Errors are problem details as in RFC 9457. ' +
        'A request waits up to 30 s for a leader; the header Prefer: wait=SECONDS shortens the wait.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: basePath || '/' }],
    tags: [...new Set(routes.map(({ tag }) => tag))].map((name) => ({ name })),
    paths,
    // In OpenAPI, `{}` in this list means "no authentication". It is allowed because a cluster may not require tokens.
    security: [{ token: [] }, {}],
    components: {
      schemas: { ...sorted(schemas), Problem: PROBLEM_SCHEMA },
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
    },
  };
}

function sorted<Value>(record: Readonly<Record<string, Value>>): Record<string, Value> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function operationOf(route: Operation): Record<string, unknown> {
  const { operationId, tag, summary, description, body, rawBody } = route;
  const parameters = [
    ...parametersOf('path', route.pathParameters, true),
    ...parametersOf('query', route.query),
    ...parametersOf('header', route.headers),
  ];
  return {
    operationId,
    tags: [tag],
    summary,
    ...(description === undefined || description === '' ? {} : { description }),
    ...(parameters.length === 0 ? {} : { parameters }),
    ...(body === undefined
      ? {}
      : {
          requestBody: {
            required: body.required,
            content: { 'application/json': { schema: body.schema, example: body.example } },
          },
        }),
    ...(rawBody && { requestBody: { required: true, content: { [BYTES_TYPE]: { schema: BYTES_SCHEMA } } } }),
    responses: responsesOf(route),
  };
}

function parametersOf(place: string, parameters: Readonly<Record<string, Parameter>> = {}, always = false): object[] {
  return Object.entries(parameters).map(([name, { schema, description, required = always }]) => ({
    name,
    in: place,
    ...(required ? { required } : {}),
    ...(description === undefined ? {} : { description }),
    schema,
  }));
}

function responsesOf({ method, responses, problems = [], body }: Operation): Record<string, unknown> {
  const own = Object.entries(responses).map(([status, response]) => [status, responseOf(response)] as const);
  // The body of a GET is never read, so it can't be too large or of the wrong type.
  const withBody = body === undefined && method === 'GET' ? [] : [413, 415];
  const taken = new Set(Object.keys(responses).map(Number));
  const statuses = [...new Set([...COMMON, ...withBody, ...problems])]
    .filter((status) => !taken.has(status))
    .sort((a, b) => a - b);
  return Object.fromEntries([...own, ...statuses.map((status) => [String(status), problemResponse(status)] as const)]);
}

function responseOf({ description, content, headers }: RouteResponse): object {
  return {
    description,
    ...(headers === undefined ? {} : { headers }),
    ...(content === undefined
      ? {}
      : { content: Object.fromEntries(Object.entries(content).map(([type, schema]) => [type, { schema }])) }),
  };
}

function problemResponse(status: number): object {
  const retryAfter = { 'Retry-After': { description: 'Seconds to wait.', schema: { type: 'integer', minimum: 1 } } };
  return {
    description: PROBLEM_TEXTS[status] ?? 'The request failed.',
    ...(status === 429 || status === 503 ? { headers: retryAfter } : {}),
    content: { [PROBLEM_TYPE]: { schema: { $ref: '#/components/schemas/Problem' } } },
  };
}
