import type { ErrorObject, ValidateFunction } from 'ajv/dist/2020.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { FieldViolation } from '@synod/wire';
import type { OpenApiDocument } from './document.js';
import { PATTERN_DESCRIPTIONS } from './message-schemas.js';
import { invalid } from './problems.js';
import type { Parameter, Route, RouteInput } from './route.js';
import { aliasNameOf } from './field-aliases.js';

const DOCUMENT_ID = 'synod';

type Values = Readonly<Record<string, unknown>>;

/** A request before validation: parameters as strings, and the body as arbitrary JSON. */
export interface RawRequest {
  readonly path: object;
  readonly query: object;
  /** Only the headers that the route declares, under their declared names. */
  readonly headers: object;
  readonly body: unknown;
}

/** The fields of a {@link RouteInput} that come from validating the request. */
export type CheckedRequest = Pick<RouteInput, 'path' | 'query' | 'headers' | 'body'>;

/** Validates requests against the schemas in the OpenAPI document. */
export class RequestChecks {
  private readonly bodies: () => Ajv2020;
  private readonly parameters: () => Ajv2020;

  constructor(document: OpenApiDocument) {
    this.bodies = once(() => ajv(false).addSchema(document, DOCUMENT_ID));
    this.parameters = once(() => ajv('array').addSchema(document, DOCUMENT_ID));
  }

  /**
   * Returns a route's validator, which throws an HttpError with status 400. Schemas are compiled on the first request,
   * because most routes are never used and compiling them would slow down startup.
   */
  of(route: Route): (raw: RawRequest) => CheckedRequest {
    const path = once(() => this.named(route.pathParameters));
    const query = once(() => this.named(route.query));
    const headers = once(() => this.named(route.headers));
    const body = once(() => this.body(route));
    return (raw) => ({
      path: path()(raw.path) as RouteInput['path'],
      query: query()(raw.query),
      headers: headers()(raw.headers) as RouteInput['headers'],
      body: body()(raw.body),
    });
  }

  private body({ path, method, body }: Route): (value: unknown) => Values {
    if (body === undefined) return () => ({});
    const pointer = ['paths', path, method.toLowerCase(), 'requestBody', 'content', 'application/json', 'schema'];
    const { formOf } = body;
    const validatorAt = (...form: readonly string[]) =>
      this.bodies().getSchema(`${DOCUMENT_ID}#/${[...pointer, ...form].map(escaped).join('/')}`) as ValidateFunction;
    return (value) => {
      if (value === undefined && body.required) {
        throw invalid([{ field: '', description: 'the body is missing: send JSON' }]);
      }
      const given = value ?? {};
      if (isDeeperThan(given, MAX_LEVELS)) {
        throw invalid([
          { field: '', description: `the body is nested too deeply: at most ${MAX_LEVELS} levels are allowed` },
        ]);
      }
      check(formOf === undefined ? validatorAt() : validatorAt('anyOf', String(formOf(given))), given);
      return given as Values;
    };
  }

  /** Returns a validator for path, query or header parameters, which arrive as strings. */
  private named(declared: Readonly<Record<string, Parameter>> = {}): (value: object) => Values {
    const properties = Object.fromEntries(Object.entries(declared).map(([name, { schema }]) => [name, schema]));
    const required = Object.keys(declared).filter((name) => declared[name]?.required === true);
    const validate = this.parameters().compile({ type: 'object', properties, required, additionalProperties: false });
    return (value) => {
      const given = { ...value };
      check(validate, given);
      return given;
    };
  }
}

/**
 * The deepest nesting allowed in a JSON body. Bodies are validated and encoded recursively, so the depth must be
 * limited. The value stays below protobuf's limit of 100 levels, because the request message around the body adds
 * levels.
 */
const MAX_LEVELS = 90;

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((part) => isDeeperThan(part, levels - 1));
}

function once<T>(create: () => T): () => T {
  let cached: { readonly value: T } | undefined;
  return () => (cached ??= { value: create() }).value;
}

/**
 * Creates a schema validator. Parameters need `coerceTypes` to turn strings into numbers and booleans. Bodies don't,
 * because JSON has types.
 */
function ajv(coerceTypes: false | 'array'): Ajv2020 {
  // Strict mode is off, because the OpenAPI document has keywords that JSON Schema doesn't know.
  return new Ajv2020({ coerceTypes, strict: false, validateSchema: false, allErrors: false, verbose: true });
}

function escaped(part: string): string {
  return encodeURIComponent(part.replaceAll('~', '~0').replaceAll('/', '~1'));
}

function check(validate: ValidateFunction, value: unknown): void {
  if (validate(value)) return;
  throw invalid((validate.errors ?? []).slice(-MAX_VIOLATIONS).map(violationOf));
}

/**
 * The most validation errors listed in one response. One bad value can cause many: one for each alternative in its
 * schema.
 */
const MAX_VIOLATIONS = 10;

function violationOf({ instancePath, keyword, params, message, schema, parentSchema }: ErrorObject): FieldViolation {
  const field = instancePath
    .slice(1)
    .split('/')
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce((path, part) => (/^\d+$/.test(part) ? `${path}[${part}]` : path === '' ? part : `${path}.${part}`), '');
  switch (keyword) {
    case 'additionalProperties': {
      const { additionalProperty } = params as { additionalProperty: string };
      return {
        field: field === '' ? additionalProperty : `${field}.${additionalProperty}`,
        description: 'is not known here: check its spelling',
      };
    }
    case 'required': {
      const { missingProperty } = params as { missingProperty: string };
      return { field: field === '' ? missingProperty : `${field}.${missingProperty}`, description: 'is missing' };
    }
    case 'enum':
      return {
        field,
        description: `must be one of ${(params as { allowedValues: unknown[] }).allowedValues.join(', ')}`,
      };
    case 'not':
      return { field, description: `give only one of ${alternativesOf(schema).join(', ')}` };
    case 'type':
    case 'pattern':
      return { field, description: formOf(parentSchema, field) ?? message ?? 'is invalid' };
    default:
      return { field, description: message ?? 'is invalid' };
  }
}

/**
 * Describes the format that a schema's pattern requires. Returns undefined if the validator's own message is good
 * enough.
 */
function formOf(schema: unknown, field: string): string | undefined {
  const format = PATTERN_DESCRIPTIONS[String((schema as { readonly pattern?: unknown } | undefined)?.pattern)];
  const alias = aliasNameOf(field.slice(field.lastIndexOf('.') + 1));
  if (format === undefined) return undefined;
  return alias === undefined ? `must be ${format}` : `must be ${format}; or use ${alias}`;
}

/** Returns the names of the mutually exclusive properties in a schema that `oneAtMost` built. */
function alternativesOf(schema: unknown): string[] {
  const pairs = (schema as { readonly anyOf?: readonly { readonly required: readonly string[] }[] }).anyOf ?? [];
  return [...new Set(pairs.flatMap(({ required }) => required))];
}
