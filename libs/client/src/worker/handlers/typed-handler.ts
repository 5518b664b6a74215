import { placeInHandler, type Place } from '../../values/field-warnings.js';
import { parseJson } from '../../values/read-json.js';
import { missingFields, warnOfDroppedFields, type Validated } from '../../values/schema-losses.js';
import {
  contextOf,
  type Handler,
  type HandlerContext,
  type HandlerResult,
  type RetryMethods,
  type TryCounts,
} from './context.js';
import type { DurableMethods, LoopMethods, StateMethods } from '../durable/methods.js';
import type { RaceMethods } from '../durable/race-methods.js';
import { whenResolved } from '../../promises.js';
import { issuesText, type PayloadSchema, type PayloadVerdict } from './schema.js';

/** The argument of a typed handler: a {@link HandlerContext} whose payload was parsed as JSON and validated. */
export interface TypedContext<Payload> extends Omit<HandlerContext, 'payload'> {
  readonly payload: Payload;
  /**
   * The payload's JSON text, exactly as it was sent. Read it for fractions with more digits than JavaScript holds. Workers
   * always set it. It is optional only so that a test can build a context without it.
   */
  readonly payloadText?: string;
}

/** The error name of an attempt whose payload failed validation. Use it in a retry policy's `notRetriedErrors`. */
export const INVALID_PAYLOAD = 'InvalidPayload';

/** Keys can be data, so a handler stops looking for dropped fields after this many. */
const MAX_CHECKED_FIELDS = 100;

const PAYLOAD: Place = { name: 'payload', owner: 'a job' };
const decoder = new TextDecoder('utf-8', { fatal: true });
const typedHandlers = new WeakSet<Handler>();

/** Whether the handler creates a context of its own for the user's code, and so needs none from the worker. */
export function createsOwnContext(handler: Handler): boolean {
  return typedHandlers.has(handler);
}

/**
 * Creates a handler with a typed JSON payload. `run` receives the output of `schema` as its payload. If the payload is
 * not JSON or fails validation, the attempt fails with an error named {@link INVALID_PAYLOAD} that describes the
 * problem. An empty payload is passed to the schema as `undefined`.
 */
export function typedHandler<Payload>(
  schema: PayloadSchema<Payload>,
  run: (
    context: TypedContext<Payload> &
      TryCounts &
      RetryMethods &
      DurableMethods &
      LoopMethods &
      RaceMethods &
      StateMethods,
  ) => HandlerResult,
): Handler {
  const checkedFields = new Set<string>();
  const handler: Handler = (context) => {
    const { payloadText, value } = readPayload(context);
    return whenResolved(schema['~standard'].validate(value), (validation) => {
      const payload = payloadOf(validation, context);
      warnIfDropped(context, { schema, input: value, output: payload }, checkedFields);
      return run(Object.assign(contextOf(context, payload), { payloadText }));
    });
  };
  typedHandlers.add(handler);
  return handler;
}

/**
 * Warns of fields that the schema drops. The sender may have had another schema, or none. The check runs the schema
 * again, so each field is checked only once.
 */
function warnIfDropped(context: HandlerContext, validated: Validated, checkedFields: Set<string>): void {
  if (validated.output === validated.input || checkedFields.size >= MAX_CHECKED_FIELDS) return;
  const fields = missingFields(validated).filter((field) => !checkedFields.has(field));
  if (fields.length === 0) return;
  const { handler = '', secretPayload = false } = taskOf(context);
  // The keys of a secret payload are secret too.
  if (secretPayload) return;
  for (const field of fields) checkedFields.add(field);
  warnOfDroppedFields(placeInHandler('payload', handler), validated);
}

function readPayload(context: HandlerContext): { readonly payloadText: string; readonly value: unknown } {
  const { payload } = context;
  if (payload.length === 0) return { payloadText: '', value: undefined };
  try {
    const payloadText = decoder.decode(payload);
    return { payloadText, value: parseJson(payloadText, PAYLOAD) };
  } catch (error) {
    throw invalidPayload(context, 'is no JSON', error instanceof Error ? error.message : String(error));
  }
}

/** Returns the handler task of the context's job. A context that a test has built may have no spec. */
export function taskOf({ spec }: Partial<Pick<HandlerContext, 'spec'>>): {
  readonly handler?: string;
  readonly secretPayload?: boolean;
} {
  return spec?.handler ?? {};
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
