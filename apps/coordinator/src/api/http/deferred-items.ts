import type { KeywordDefinition } from 'ajv/dist/2020.js';
import type { OpenApiDocument } from './document.js';
import type { JsonSchema } from './message-schemas.js';

// A schema validator checks a body in one piece, which takes too long for a list of thousands of steps or jobs. So the
// validator only collects each list of messages, and its caller checks the items one at a time.

/** A list in a request body whose items still have to be validated. */
export interface DeferredList {
  /** The `$ref` of the items' schema. */
  readonly reference: string;
  /** The list's place in the body, as a JSON pointer. */
  readonly pointer: string;
  readonly items: readonly unknown[];
}

/** Adds each list to the array that the validator was called with as `this`. Needs Ajv's option `passContext`. */
export const DEFERRED_ITEMS_KEYWORD: KeywordDefinition = {
  keyword: 'deferredItems',
  type: 'array',
  errors: false,
  validate(this: DeferredList[], reference: string, items: unknown[], _parent?: unknown, place?: Place) {
    this.push({ reference, items, pointer: place?.instancePath ?? '' });
    return true;
  },
};

interface Place {
  readonly instancePath: string;
}

/** Returns a copy of the document in which each list of messages uses {@link DEFERRED_ITEMS_KEYWORD}. */
export function withDeferredItems(document: OpenApiDocument): OpenApiDocument {
  return JSON.parse(JSON.stringify(document), (_name, value: JsonSchema | null) => {
    const reference = value?.['type'] === 'array' ? (value['items'] as JsonSchema | undefined)?.['$ref'] : undefined;
    if (value === null || reference === undefined) return value;
    const { items: _, ...list } = value;
    return { ...list, deferredItems: reference };
  }) as OpenApiDocument;
}
