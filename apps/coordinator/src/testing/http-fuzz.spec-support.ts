import fc from 'fast-check';
import type { OpenApiDocument } from '../api/http/document.js';
import type { JsonSchema } from '../api/http/message-schemas.js';

// Generates valid and some invalid requests from an OpenAPI document and a few plausible values.

export interface FuzzedRequest {
  readonly operationId: string;
  readonly method: string;
  /** The path template, as written in the OpenAPI document. */
  readonly path: string;
  /** Path and query, percent-encoded. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
}

/** Plausible values, such as existing ids, by property or parameter name. */
export type PlausibleValues = Readonly<Record<string, readonly unknown[]>>;

interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly required?: boolean;
  readonly schema: JsonSchema;
}

/** An OpenAPI operation, with only the fields that the tests read. */
export interface Operation {
  readonly operationId: string;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: JsonSchema }>> };
  readonly responses: Readonly<Record<string, { readonly content?: Readonly<Record<string, { schema: JsonSchema }>> }>>;
}

const MAX_DEPTH = 7;
/** The fuzzer generates a value that matches the schema this many times as often as it generates arbitrary JSON. */
const VALID_WEIGHT = 40;

export function operationsOf(document: OpenApiDocument): { method: string; path: string; operation: Operation }[] {
  return Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      path,
      method: method.toUpperCase(),
      operation: operation as Operation,
    })),
  );
}

/** Generates requests for all operations, each operation with equal probability. */
export class RequestFuzzer {
  constructor(
    private readonly document: OpenApiDocument,
    private readonly plausibleValues: PlausibleValues,
  ) {}

  requests(): fc.Arbitrary<FuzzedRequest> {
    return fc.oneof(...operationsOf(this.document).map((it) => this.request(it.method, it.path, it.operation)));
  }

  private request(method: string, path: string, { operationId, parameters = [], requestBody }: Operation) {
    const schema = requestBody?.content['application/json']?.schema;
    return fc
      .record({
        path: fc.record(this.parameters(parameters, 'path'), { requiredKeys: requiredOf(parameters, 'path') }),
        query: fc.record(this.parameters(parameters, 'query'), { requiredKeys: requiredOf(parameters, 'query') }),
        headers: fc.record(this.parameters(parameters, 'header'), { requiredKeys: [] }),
        body:
          schema === undefined
            ? fc.constant(undefined)
            : fc.option(this.value(schema, '', 0), { nil: undefined, freq: 9 }),
        accept: fc.constantFrom('*/*', 'text/event-stream'),
      })
      .map((generated): FuzzedRequest => {
        const filled = path.replace(/\{(\w+)\}/g, (_, name: string) =>
          encodeURIComponent(String((generated.path as Record<string, unknown>)[name])),
        );
        const query = queryOf(generated.query);
        const type = generated.body === undefined ? {} : { 'content-type': 'application/json' };
        return {
          operationId,
          method,
          path,
          url: query === '' ? filled : `${filled}?${query}`,
          headers: { ...type, accept: generated.accept, ...headerTexts(generated.headers) },
          body: generated.body === undefined ? undefined : JSON.stringify(generated.body),
        };
      });
  }

  private parameters(parameters: readonly Parameter[], place: Parameter['in']): Record<string, fc.Arbitrary<unknown>> {
    const own = parameters.filter((parameter) => parameter.in === place);
    return Object.fromEntries(own.map(({ name, schema }) => [name, this.value(schema, name, 0)]));
  }

  private value(schema: JsonSchema, name: string, depth: number): fc.Arbitrary<unknown> {
    const plausible = this.plausibleValues[name];
    const valid = this.valid(schema, name, depth);
    return fc.oneof(
      { weight: VALID_WEIGHT, arbitrary: valid },
      { weight: plausible === undefined ? 0 : VALID_WEIGHT * 2, arbitrary: fc.constantFrom(...(plausible ?? [null])) },
      { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 2 }) },
    );
  }

  private valid(schema: JsonSchema, name: string, depth: number): fc.Arbitrary<unknown> {
    if (depth > MAX_DEPTH) return fc.constant({});
    const { $ref, if: condition, then, else: otherwise, anyOf, enum: choices } = schema;
    if (typeof $ref === 'string') return this.value(this.resolve($ref), name, depth);
    if (condition !== undefined)
      return fc.oneof(this.value(then as JsonSchema, name, depth), this.value(otherwise as JsonSchema, name, depth));
    if (Array.isArray(anyOf)) return fc.oneof(...anyOf.map((it) => this.value(it as JsonSchema, name, depth)));
    if (Array.isArray(choices)) return fc.constantFrom(...(choices as unknown[]));
    const types = [schema['type']].flat() as (string | undefined)[];
    return fc.oneof(...types.map((type) => this.ofType(type, schema, name, depth)));
  }

  private ofType(type: string | undefined, schema: JsonSchema, name: string, depth: number): fc.Arbitrary<unknown> {
    const { pattern, minimum, maximum, items } = schema;
    switch (type) {
      case 'string':
        return typeof pattern === 'string' ? fc.stringMatching(new RegExp(pattern)) : TEXT;
      case 'integer': {
        const range = { min: Number(minimum ?? -1_000), max: Number(maximum ?? 1_000_000) };
        return fc.oneof(
          fc.integer({ min: Math.max(range.min, 0), max: 20 }),
          fc.maxSafeInteger().filter(isWithin(range)),
        );
      }
      case 'number':
        return fc.double({ noNaN: true, noDefaultInfinity: true });
      case 'boolean':
        return fc.boolean();
      case 'array':
        return fc.array(this.value(items as JsonSchema, name, depth + 1), { maxLength: 3 });
      case 'object':
        return this.object(schema, depth);
      default:
        return fc.jsonValue({ maxDepth: 2 });
    }
  }

  private object(schema: JsonSchema, depth: number): fc.Arbitrary<unknown> {
    const { properties = {}, additionalProperties, required = [] } = schema;
    if (typeof additionalProperties === 'object') {
      return fc.dictionary(TEXT, this.value(additionalProperties as JsonSchema, '', depth + 1), { maxKeys: 3 });
    }
    const entries = Object.entries(properties as Readonly<Record<string, JsonSchema>>);
    // A request with every property set is rarely valid. So pick only a few properties at random. Then add the required
    // ones, and those for which the test supplied realistic values.
    const chosen = fc.subarray(entries, { maxLength: Math.min(entries.length, 4) });
    return chosen.chain((few) => {
      const needed = entries.filter(
        ([key]) => (required as readonly string[]).includes(key) || key in this.plausibleValues,
      );
      const all = new Map([...withoutConflicts(few, schema, needed), ...needed]);
      return fc.record(Object.fromEntries([...all].map(([key, it]) => [key, this.value(it, key, depth + 1)])));
    });
  }

  private resolve(reference: string): JsonSchema {
    const name = reference.slice(reference.lastIndexOf('/') + 1);
    const found = this.document.components.schemas[name];
    if (found === undefined) throw new Error(`${reference} leads nowhere`);
    return found;
  }
}

/**
 * Filters the randomly picked properties (`few`), so that no two properties of the request are mutually exclusive. A
 * property is dropped if it conflicts with a mandatory property or with one picked earlier.
 */
function withoutConflicts(
  few: readonly (readonly [string, JsonSchema])[],
  schema: JsonSchema,
  needed: readonly (readonly [string, JsonSchema])[],
): (readonly [string, JsonSchema])[] {
  const pairs = (schema['not'] as { anyOf?: { required: [string, string] }[] } | undefined)?.anyOf ?? [];
  const taken = new Set(needed.map(([key]) => key));
  return few.filter(([key]) => {
    const conflicts = pairs.some(
      ({ required }) => required.includes(key) && required.some((it) => it !== key && taken.has(it)),
    );
    if (!conflicts) taken.add(key);
    return !conflicts;
  });
}

function isWithin({ min, max }: { readonly min: number; readonly max: number }): (value: number) => boolean {
  return (value) => value >= min && value <= max;
}

function requiredOf(parameters: readonly Parameter[], place: Parameter['in']): string[] {
  return parameters
    .filter((it) => it.in === place && (it.required === true || place === 'path'))
    .map(({ name }) => name);
}

/**
 * Generates arbitrary strings. It is created only once, because fast-check takes milliseconds to set up its Unicode
 * generator.
 */
const TEXT = fc.oneof(
  fc.stringMatching(/^[a-z0-9-]{1,12}$/),
  fc.string({ maxLength: 20 }),
  fc.string({ unit: 'grapheme', maxLength: 8 }),
  fc.constantFrom('', 'a'.repeat(300), '\u0000', '../..', 'a:b', '%', '{}'),
);

function queryOf(query: object): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    [value].flat().map((it) => [name, typeof it === 'object' ? JSON.stringify(it) : String(it)] as [string, string]),
  );
  return new URLSearchParams(pairs).toString();
}

/** Converts header values to strings, and drops values that an HTTP client can't send. */
function headerTexts(headers: object): Record<string, string> {
  const texts = Object.entries(headers).map(([name, value]) => [name, String(value)] as const);
  return Object.fromEntries(texts.filter(([, value]) => /^[\x21-\x7e]([\x20-\x7e]*[\x21-\x7e])?$/.test(value)));
}
