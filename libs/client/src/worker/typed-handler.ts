import type { HandlerContext } from './attempt.js';
import type { HandlerResult } from './outcome.js';
import { whenResolved } from './promises.js';
import type { Handler } from './runner.js';
import { issuesText, type PayloadSchema, type PayloadVerdict } from './schema.js';

/** The argument of a typed handler: a {@link HandlerContext} whose payload was parsed as JSON and validated. */
export interface TypedContext<Payload> extends Omit<HandlerContext, 'payload'> {
  readonly payload: Payload;
}

/** The error name of an attempt whose payload failed validation. Use it in a retry policy's `notRetriedErrors`. */
export const INVALID_PAYLOAD = 'InvalidPayload';

const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * Creates a handler with a typed JSON payload. `run` receives the output of `schema` as its payload. If the payload is
 * not JSON or fails validation, the attempt fails with an error named {@link INVALID_PAYLOAD} that describes the
 * problem. An empty payload is passed to the schema as `undefined`.
 */
export function typedHandler<Payload>(
  schema: PayloadSchema<Payload>,
  run: (context: TypedContext<Payload>) => HandlerResult,
): Handler {
  return (context) =>
    whenResolved(schema['~standard'].validate(readPayload(context)), (validation) =>
      run(new CheckedContext(context, payloadOf(validation, context))),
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

function payloadOf<Payload>(validation: PayloadVerdict<Payload>, context: HandlerContext): Payload {
  if (validation.issues === undefined) return validation.value;
  throw invalidPayload(context, 'is not what the handler takes', issuesText(validation.issues));
}

/**
 * Creates the error for a job payload that fails validation. `details` may quote the payload. So for a secret payload,
 * the message omits `details`.
 */
function invalidPayload({ spec }: HandlerContext, what: string, details: string): Error {
  const error = new Error(
    spec.handler?.secretPayload ? `the secret payload ${what}` : `the payload ${what}: ${details}`,
  );
  error.name = INVALID_PAYLOAD;
  return error;
}

/**
 * Wraps a handler's context and replaces its payload with the validated one. The other properties are forwarded by
 * getters rather than copied, because some, such as `spec` and `signal`, are created only on first use.
 */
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

  get resultTexts(): HandlerContext['resultTexts'] {
    return this.context.resultTexts;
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

  get params(): HandlerContext['params'] {
    return this.context.params;
  }

  get paramTexts(): HandlerContext['paramTexts'] {
    return this.context.paramTexts;
  }

  get date(): HandlerContext['date'] {
    return this.context.date;
  }

  get webhook(): HandlerContext['webhook'] {
    return this.context.webhook;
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

  get snooze(): HandlerContext['snooze'] {
    return this.context.snooze;
  }
}
