import type { HandlerContext } from './attempt.js';
import type { HandlerResult } from './outcome.js';
import { whenThere } from './promises.js';
import type { Handler } from './runner.js';
import { issuesText, type PayloadSchema, type PayloadVerdict } from './schema.js';

/** What a typed handler is given: a {@link HandlerContext} whose payload was read as JSON and checked. */
export interface TypedContext<Payload> extends Omit<HandlerContext, 'payload'> {
  readonly payload: Payload;
}

/** Name of the error of an attempt whose payload its schema refused: for `notRetriedErrors` of a retry policy. */
export const INVALID_PAYLOAD = 'InvalidPayload';

const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * A handler whose payload is JSON and has a type: `run` is called with what `schema` made of it. A payload that is no JSON, or that
 * the schema refuses, fails the attempt with an error of the name {@link INVALID_PAYLOAD} and what was wrong where; an empty payload
 * is given to the schema as `undefined`.
 */
export function typedHandler<Payload>(
  schema: PayloadSchema<Payload>,
  run: (context: TypedContext<Payload>) => HandlerResult,
): Handler {
  return (context) =>
    whenThere(schema['~standard'].validate(readPayload(context)), (verdict) =>
      run(new CheckedContext(context, payloadOf(verdict, context))),
    );
}

function readPayload(context: HandlerContext): unknown {
  const { payload } = context;
  if (payload.length === 0) return undefined;
  try {
    return JSON.parse(decoder.decode(payload)) as unknown;
  } catch (error) {
    throw invalidPayload(context, 'is no JSON', error instanceof Error ? error.message : String(error));
  }
}

function payloadOf<Payload>(verdict: PayloadVerdict<Payload>, context: HandlerContext): Payload {
  if (verdict.issues === undefined) return verdict.value;
  throw invalidPayload(context, 'is not what the handler takes', issuesText(verdict.issues));
}

/** Parsers and schemas quote what they refuse, so of a secret payload there are no details. */
function invalidPayload({ spec }: HandlerContext, what: string, details: string): Error {
  const error = new Error(
    spec.handler?.secretPayload ? `the secret payload ${what}` : `the payload ${what}: ${details}`,
  );
  error.name = INVALID_PAYLOAD;
  return error;
}

/** What an attempt makes on demand (its spec, its signal) stays on demand. */
class CheckedContext<Payload> implements TypedContext<Payload> {
  constructor(
    private readonly context: HandlerContext,
    readonly payload: Payload,
  ) {}

  get jobId(): string {
    return this.context.jobId;
  }

  get attempt(): number {
    return this.context.attempt;
  }

  get fencingToken(): string {
    return this.context.fencingToken;
  }

  get spec(): HandlerContext['spec'] {
    return this.context.spec;
  }

  get results(): HandlerContext['results'] {
    return this.context.results;
  }

  get arrayIndex(): HandlerContext['arrayIndex'] {
    return this.context.arrayIndex;
  }

  get arraySize(): HandlerContext['arraySize'] {
    return this.context.arraySize;
  }

  get item(): HandlerContext['item'] {
    return this.context.item;
  }

  get gpus(): HandlerContext['gpus'] {
    return this.context.gpus;
  }

  get signal(): AbortSignal {
    return this.context.signal;
  }

  get log(): HandlerContext['log'] {
    return this.context.log;
  }

  get progress(): HandlerContext['progress'] {
    return this.context.progress;
  }
}
