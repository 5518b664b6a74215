import type { UnaryHandler } from '@synod/rpc';
import { commentOf, messageShape } from '@synod/wire';
import { carriesJobSpecs, shapeOfRpc } from '../rpc-shape.js';
import type { RpcName, Rpcs } from '../rpc.js';
import { withJsonNames } from './enum-names.js';
import { jsonFromWireInSlices, wireFromJsonInSlices } from './message-json.js';
import { NAME_VALUE } from './message-schemas.js';
import type { JsonSchema, MessageSchemas } from './message-schemas.js';
import type { FieldNames } from './problems.js';
import { withTimes } from './query-time.js';
import type { TimeParameter } from './query-time.js';
import { BODY_MAX_BYTES, JOBS_BODY_MAX_BYTES } from './route.js';
import type { Parameter, Route, RouteInput } from './route.js';

/**
 * Describes how a unary RPC is exposed over HTTP. The route's JSON schemas are derived from the RPC's protobuf
 * messages.
 */
export interface UnaryRoute {
  readonly method: Route['method'];
  readonly path: string;
  readonly tag: string;
  readonly summary: string;
  readonly description?: string;
  /**
   * `inPath` and `inQuery` name the request fields that come from the URL's path and from its query string. All other
   * fields come from the request body, if the HTTP method has one.
   */
  readonly inPath?: readonly string[];
  readonly inQuery?: readonly string[];
  /** Maps HTTP headers to the request fields that they fill. A header takes precedence over the field in the body. */
  readonly inHeaders?: Readonly<Record<string, string>>;
  /**
   * Names a request field that holds a nested message. The nested fields listed in `names` are read from the URL's
   * query string, like the fields in `inQuery`.
   */
  readonly restOfQuery?: { readonly field: string; readonly message: string; readonly names: readonly string[] };
  /** The names in `inQuery` that are required. */
  readonly required?: readonly string[];
  readonly bodyRequired?: boolean;
  /** An example body for the OpenAPI document. Default: an empty object. */
  readonly example?: object;
  /** Request fields that the route sets to constant values. */
  readonly fixed?: Readonly<Record<string, unknown>>;
  /** Request fields that are omitted from the body, because they don't apply to this route. */
  readonly leftOut?: readonly string[];
  /** If set, the HTTP response is only this field of the gRPC response. The field must be a message. */
  readonly responseField?: string;
  readonly problems?: readonly number[];
  readonly fieldNames?: FieldNames;
  /**
   * The query parameters that hold a time or a duration. Each fills a request field in milliseconds. For example, the
   * parameter `since` fills the field `sinceMs`.
   */
  readonly times?: Readonly<Record<string, TimeParameter>>;
}

/** Creates HTTP routes for unary RPCs, so that the same handler serves gRPC and HTTP. */
export class UnaryRoutes {
  constructor(
    private readonly schemas: MessageSchemas,
    private readonly rpcs: Rpcs,
  ) {}

  route(rpc: RpcName, spec: UnaryRoute): Route {
    const shape = shapeOfRpc(rpc);
    const { restOfQuery: rest } = spec;
    const body = this.bodyOf(spec, shape.request);
    const maxBytes = carriesJobSpecs(shape.request) ? JOBS_BODY_MAX_BYTES : BODY_MAX_BYTES;
    const route: Route = {
      method: spec.method,
      path: spec.path,
      operationId: rpc,
      tag: spec.tag,
      summary: spec.summary,
      description: spec.description ?? withJsonNames(commentOf(`${shape.service}.${shape.method}`)),
      pathParameters: this.parameters(shape.request, spec.inPath),
      query: {
        ...this.parameters(shape.request, spec.inQuery, spec.required),
        ...(rest && this.parameters(rest.message, rest.names)),
      },
      ...(spec.inHeaders && { headers: this.headers(shape.request, spec.inHeaders) }),
      ...(body === undefined
        ? {}
        : { body: { schema: body, example: spec.example ?? {}, required: spec.bodyRequired ?? false, maxBytes } }),
      responses: {
        200: { description: 'Done.', content: { 'application/json': this.responseOf(spec, shape.response) } },
      },
      problems: [429, ...(spec.problems ?? [])],
      ...(spec.fieldNames === undefined ? {} : { fieldNames: spec.fieldNames }),
      handle: async (input) => {
        const given = {
          ...requestOf(spec, withMaps(rest?.message ?? shape.request, input)),
          ...fieldsInHeaders(spec, input),
        };
        const response = await this.call(rpc, await wireFromJsonInSlices(shape.request, given), input);
        const json = await jsonFromWireInSlices(shape.response, response);
        return { status: 200, json: spec.responseField === undefined ? json : json[spec.responseField] };
      },
    };
    return spec.times === undefined ? route : withTimes(route, spec.times);
  }

  /** Calls an RPC's gRPC handler. `request` must have the form that the handler takes: a decoded message or bytes. */
  async call(rpc: RpcName, request: object, input: RouteInput): Promise<object> {
    const handler = this.rpcs[rpc].handler as unknown as UnaryHandler<object, object>;
    if (handler.kind !== 'unary') throw new TypeError(`${rpc} is not a unary RPC`);
    return handler.handle(request, input.call);
  }

  private bodyOf(spec: UnaryRoute, request: string): JsonSchema | undefined {
    if (spec.method === 'GET' || spec.method === 'DELETE') return undefined;
    const { inPath = [], inQuery = [], leftOut = [], fixed = {} } = spec;
    return this.schemas.requestBody(request, [...inPath, ...inQuery, ...leftOut, ...Object.keys(fixed)]);
  }

  private responseOf({ responseField }: UnaryRoute, response: string): JsonSchema {
    return responseField === undefined
      ? this.schemas.inResponse(response)
      : this.schemas.property(response, responseField, false);
  }

  private headers(request: string, fields: Readonly<Record<string, string>>): Record<string, Parameter> {
    const parameters = this.parameters(request, Object.values(fields));
    return Object.fromEntries(
      Object.entries(fields).map(([header, field]) => [header, parameters[field] as Parameter]),
    );
  }

  private parameters(
    request: string,
    names: readonly string[] = [],
    required: readonly string[] = [],
  ): Record<string, Parameter> {
    const { fields } = messageShape(request);
    return Object.fromEntries(
      names.map((name) => {
        if (fields.some((field) => field.name === name && field.isMap)) return [name, MAP_PARAMETER];
        const { description, ...schema } = this.schemas.property(request, name);
        const comment = commentOf(`${request}.${name}`);
        const text = comment === '' ? description : withJsonNames(comment);
        const about = typeof text === 'string' ? { description: text } : {};
        return [name, { schema, ...about, ...(required.includes(name) ? { required: true } : {}) }];
      }),
    );
  }
}

/**
 * Describes the URL query parameter for a protobuf map field. The parameter appears once for each map entry, with a
 * value of the form `name=value`.
 */
const MAP_PARAMETER: Parameter = {
  schema: { type: 'array', items: { type: 'string', pattern: NAME_VALUE, examples: ['team=red'] } },
  description: 'One name=value for each entry. If several are given, all must match.',
};

function withMaps(request: string, input: RouteInput): RouteInput {
  const maps = messageShape(request).fields.filter(({ name, isMap }) => isMap && Array.isArray(input.query[name]));
  if (maps.length === 0) return input;
  const entriesOf = (texts: readonly string[]) =>
    texts.map((text) => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)] as const);
  const read = maps.map(({ name }) => [name, Object.fromEntries(entriesOf(input.query[name] as string[]))] as const);
  return { ...input, query: { ...input.query, ...Object.fromEntries(read) } };
}

function fieldsInHeaders({ inHeaders = {} }: UnaryRoute, { headers }: RouteInput): Record<string, unknown> {
  const given = Object.entries(inHeaders).filter(([header]) => headers[header] !== undefined);
  return Object.fromEntries(given.map(([header, field]) => [field, headers[header]]));
}

function requestOf(
  { fixed, inQuery = [], restOfQuery }: UnaryRoute,
  { path, query, body }: RouteInput,
): Record<string, unknown> {
  if (restOfQuery !== undefined) {
    const part = (isOwn: boolean) =>
      Object.fromEntries(Object.entries(query).filter(([name]) => inQuery.includes(name) === isOwn));
    return { ...part(true), [restOfQuery.field]: part(false) };
  }
  return { ...body, ...query, ...path, ...fixed };
}
