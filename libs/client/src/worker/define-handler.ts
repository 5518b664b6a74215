import { invalid } from '../convert/checks.js';
import type { JobOptions } from '../generated/api-types.js';
import type { HandlerJob } from '../types.js';
import type { NamedHandler } from './runner.js';
import { isPromiseLike, whenResolved } from './promises.js';
import { issuesText, type PayloadSchema, type PayloadVerdict } from './schema.js';
import { typedHandler, type TypedContext } from './typed-handler.js';

/** The options of a handler definition: default options for its jobs, and schemas for its payload and result. */
export interface HandlerOptions<Payload, Result, Input> extends JobOptions {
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
   * in `client.submit` or a schedule. `options` override the options given to `defineHandler`.
   * @throws SynodClientError `invalidArgument` if the payload doesn't match the schema
   */
  job(
    ...given: undefined extends Input ? [payload?: Input, options?: JobOptions] : [payload: Input, options?: JobOptions]
  ): HandlerJob<Result>;
  /** Attaches an implementation to the definition. Pass the result in the `handlers` of a {@link SynodWorker}. */
  handler(run: (context: TypedContext<Payload>) => Result | PromiseLike<Result>): NamedHandler;
}

/** A schema that accepts any value. */
const ANY: PayloadSchema<never, never> = {
  '~standard': { version: 1, vendor: 'synod', validate: (value) => ({ value: value as never }) },
};

/**
 * Defines a handler for both producers and workers. Put the definition in a module that both import. The payload and
 * the result are sent as JSON. Their types are inferred from schemas, or can be given explicitly:
 * `defineHandler<{ to: string }, { sentTo: string }>('welcome')`.
 */
export function defineHandler<Payload = unknown, Result = unknown, Input = Payload>(
  name: string,
  { payload: schema = ANY, result: resultSchema = ANY, ...defaults }: HandlerOptions<Payload, Result, Input> = {},
): HandlerDefinition<Payload, Result, Input> {
  return {
    name,
    job(payload?: Input, options?: JobOptions) {
      if (schema !== ANY) check(name, schema, payload);
      return { ...defaults, ...options, handler: { handler: name, ...(payload !== undefined && { json: payload }) } };
    },
    handler: (run) => ({
      name,
      run: typedHandler(schema, (context) =>
        whenResolved(run(context), (result) => whenResolved(resultSchema['~standard'].validate(result), writeResult)),
      ),
    }),
  };
}

/**
 * Validates a payload before it is submitted. The payload is converted to JSON and back first, because that is how the
 * worker receives it. If the schema validates asynchronously, only the worker checks the payload.
 */
function check(name: string, schema: PayloadSchema<unknown>, payload: unknown): void {
  const seen: unknown = payload === undefined ? undefined : JSON.parse(JSON.stringify(payload));
  const validation = schema['~standard'].validate(seen);
  if (!isPromiseLike(validation) && validation.issues !== undefined)
    throw invalid('payload', `is not what ${name} takes: ${issuesText(validation.issues)}`);
}

/** Encodes a validated result as JSON. Strings are encoded too, so that the caller gets back exactly the same value. */
function writeResult(validation: PayloadVerdict<unknown>): Uint8Array | undefined {
  if (validation.issues !== undefined) {
    const error = new Error(`the handler's result doesn't match its schema: ${issuesText(validation.issues)}`);
    error.name = 'InvalidResult';
    throw error;
  }
  return validation.value === undefined ? undefined : Buffer.from(JSON.stringify(validation.value));
}
