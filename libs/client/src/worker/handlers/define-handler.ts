import { invalid } from '../../convert/checks.js';
import { refuseSurplus } from '../../arguments/check-arguments.js';
import { settingsOf } from '../../arguments/settings.js';
import type { Writable } from '../../convert/spec.js';
import type { JobOptions } from '../../generated/api-types.js';
import { JOB_OPTION_NAMES, mergedOptions, snapshotOf } from '../../submit/job-options.js';
import type { HandlerJob } from '../../types.js';
import type { AsJson } from '../../values/as-json.js';
import { placeInHandler, type Place } from '../../values/field-warnings.js';
import { copyOfPayload } from '../../values/payload-copies.js';
import { lastingLosses, warnOfDroppedFields } from '../../values/schema-losses.js';
import { outputText, refuseLosses, writeJson } from '../../values/write-json.js';
import type { Handler, NamedHandler, RetryMethods, TryCounts } from './context.js';
import type { DurableMethods, LoopMethods, StateMethods } from '../durable/methods.js';
import type { RaceMethods } from '../durable/race-methods.js';
import { isPromiseLike, whenResolved } from '../../promises.js';
import { issuesText, type PayloadSchema } from './schema.js';
import { taskOf, typedHandler, type TypedContext } from './typed-handler.js';

/** The options of a job that a handler definition creates. */
export interface HandlerJobOptions extends JobOptions {
  /** If true, only the worker gets the payload, the results of the job's steps and its messages. */
  readonly secretPayload?: boolean | undefined;
}

/** The options of a handler definition: default options for its jobs, and schemas for its payload and result. */
export interface HandlerOptions<Payload, Result, Input> extends HandlerJobOptions {
  /** The payload's schema, checked when a job is created and again by the worker. By default, any JSON is accepted. */
  readonly payload?: PayloadSchema<Payload, Input>;
  /**
   * The result's schema, checked by the worker. An invalid result fails the attempt. By default, any JSON is accepted.
   */
  readonly result?: PayloadSchema<Result>;
}

/** A handler's name and types, shared by the programs that submit its jobs and the workers that run them. */
export interface HandlerDefinition<Payload, Result, Input = Payload> {
  readonly name: string;
  /**
   * Creates the spec of a job that calls this handler with `payload`. Use it wherever a job spec is expected, such as
   * in `client.submit` or a schedule. `options` override the options given to `defineHandler`, unless they are
   * undefined. The job holds copies of the payload and the options, so the caller can reuse its objects.
   * @throws SynodClientError `invalidArgument` if the payload would lose content, or doesn't match the schema
   */
  job(
    ...given: undefined extends Input
      ? [payload?: Input, options?: HandlerJobOptions]
      : [payload: Input, options?: HandlerJobOptions]
  ): HandlerJob<AsJson<Result>>;
  /** Attaches an implementation to the definition. Pass the result in the `handlers` of a {@link SynodWorker}. */
  handler(
    run: (
      context: Omit<TypedContext<Payload>, 'restart'> &
        TryCounts &
        RetryMethods &
        DurableMethods &
        LoopMethods<Input> &
        RaceMethods &
        StateMethods,
    ) => Result | PromiseLike<Result>,
  ): NamedHandler;
}

const HANDLER_OPTION_NAMES = [...JOB_OPTION_NAMES, 'payload', 'result'];

const jsonHandlers = new WeakSet<Handler>();

/** A schema that accepts any value. */
const ANY: PayloadSchema<never, never> = {
  '~standard': { version: 1, vendor: 'synod', validate: (value) => ({ value: value as never }) },
};

/**
 * Defines a handler for both producers and workers. Put the definition in a module that both import. The payload and
 * the result are sent as JSON. Their types are inferred from schemas, or can be given explicitly:
 * `defineHandler<{ to: string }, { sentTo: string }>('welcome')`. Without a schema, the handler gets the payload in
 * its JSON form, in which a `Date` is a string.
 */
export function defineHandler<Payload = unknown, Result = unknown, Input = Payload>(
  name: string,
  options?: HandlerOptions<Payload, Result, Input> & { readonly payload?: undefined },
): HandlerDefinition<AsJson<Payload>, Result, Input>;
/** Defines a handler that gets the output of its payload's schema. */
export function defineHandler<Payload = unknown, Result = unknown, Input = Payload>(
  name: string,
  options?: HandlerOptions<Payload, Result, Input>,
): HandlerDefinition<Payload, Result, Input>;
export function defineHandler<Payload, Result, Input>(
  name: string,
  handlerOptions: HandlerOptions<Payload, Result, Input> = {},
): HandlerDefinition<Payload, Result, Input> {
  const settings = settingsOf(handlerOptions, 'options', HANDLER_OPTION_NAMES);
  const { payload: schema = ANY, result: resultSchema = ANY, ...given } = settings;
  const defaults: HandlerJobOptions = snapshotOf(given);
  return {
    name,
    job(payload?: Input, options?: HandlerJobOptions, surplus?: unknown) {
      refuseSurplus('job', 2, surplus);
      // In `payloads.map(definition.job)`, an index and the array follow the payload.
      const merged: Writable<HandlerJobOptions> = mergedOptions(defaults, Array.isArray(surplus) ? undefined : options);
      const { secretPayload } = merged;
      const json = checkedPayload(name, schema, payload, secretPayload);
      const handler = json === undefined ? { handler: name } : { handler: name, json };
      // In a job spec, the mark stands beside the payload.
      delete merged.secretPayload;
      if (secretPayload) Object.assign(handler, { secretPayload: true });
      return Object.assign(merged, { handler });
    },
    handler(implementation, surplus?: unknown) {
      refuseSurplus('handler', 1, surplus);
      const run = typedHandler(schema, (context) => {
        const { restart } = context;
        context.restart = (payload, ...rest: []) =>
          restart(
            payload === undefined ? undefined : checkedPayload(name, schema, payload, taskOf(context).secretPayload),
            ...rest,
          );
        return whenResolved(implementation(context), (result) => checkedResult(name, resultSchema, result));
      });
      jsonHandlers.add(run);
      return { name, run };
    },
  };
}

/** @internal Whether the handler comes from a definition, and so returns its result as the bytes of a JSON text. */
export function returnsJson(handler: Handler): boolean {
  return jsonHandlers.has(handler);
}

/**
 * Returns a copy of the payload as the worker will receive it, and throws if the handler would miss any of its content.
 * The schema validates that form too. If the schema validates asynchronously, only the worker refuses an invalid
 * payload. Errors quote no part of a secret payload.
 */
function checkedPayload(name: string, schema: PayloadSchema<unknown>, payload: unknown, isSecret = false): unknown {
  const written = payload === undefined ? undefined : writeJson(payload, 'payload', isSecret);
  let losses = written?.losses ?? [];
  if (schema !== ANY) {
    // The schema gets a copy of its own, because it may change its input.
    const input = written && copyOfPayload(payload, written);
    const validation = schema['~standard'].validate(input);
    const place = placeInHandler('payload', name, isSecret);
    if (isPromiseLike(validation)) {
      const warned = validation.then((verdict) => {
        if (verdict.issues === undefined) warnOfDroppedFields(place, { schema, input, output: verdict.value });
      });
      warned.then(undefined, () => undefined);
    } else if (validation.issues === undefined) {
      const validated = { schema, input, output: validation.value };
      losses = lastingLosses(payload, losses, validated);
      warnOfDroppedFields(place, validated);
    } else {
      // A loss is the likely reason why the schema refuses the payload.
      refuseLosses(losses, 'payload', isSecret);
      const details = isSecret ? 'the details are hidden, because it is secret' : issuesText(validation.issues);
      throw invalid('payload', `is not what ${name} takes: ${details}`);
    }
  }
  refuseLosses(losses, 'payload', isSecret);
  return written && copyOfPayload(payload, written);
}

/** Validates a result, and encodes it as JSON. Strings are encoded too, so that the caller gets the same value back. */
function checkedResult(name: string, schema: PayloadSchema<unknown>, result: unknown) {
  return whenResolved(schema['~standard'].validate(result), (validation) => {
    if (validation.issues !== undefined) {
      throw invalidResult(`result doesn't match its schema: ${issuesText(validation.issues)}`);
    }
    const { value: output } = validation;
    if (output === undefined) return undefined;
    const place = placeInHandler('result', name);
    const bytes = encodeResult(output, place);
    if (schema !== ANY) warnOfDroppedFields(place, { schema, input: result, output });
    return bytes;
  });
}

function encodeResult(result: unknown, place: Place): Uint8Array {
  try {
    return Buffer.from(outputText(result, place));
  } catch (error) {
    throw invalidResult((error as Error).message);
  }
}

function invalidResult(problem: string): Error {
  const error = new Error(`the handler's ${problem}`);
  error.name = 'InvalidResult';
  return error;
}
