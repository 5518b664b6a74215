import { invalid } from '../convert/checks.js';
import type { JobOptions } from '../generated/api-types.js';
import type { HandlerJob } from '../types.js';
import type { NamedHandler } from './runner.js';
import { isPromiseLike, whenThere } from './promises.js';
import { issuesText, type PayloadSchema, type PayloadVerdict } from './schema.js';
import { typedHandler, type TypedContext } from './typed-handler.js';

/** What is the same for all jobs of a handler: any options of a job, and schemas. */
export interface HandlerOptions<Payload, Result, Input> extends JobOptions {
  /** Checked where a job is made, and again by its worker. Default: any JSON. */
  readonly payload?: PayloadSchema<Payload, Input>;
  /** Checked by the worker: a result that it refuses fails the attempt. Default: any JSON. */
  readonly result?: PayloadSchema<Result>;
}

/** What those who submit jobs of a handler share with its workers. */
export interface HandlerDefinition<Payload, Result, Input = Payload> {
  readonly name: string;
  /**
   * A job for `client.run`, `submit`, a submitter, a schedule or `onFailure`; `options` go before those of the definition.
   * @throws SynodClientError `invalidArgument` for a payload that the schema refuses
   */
  job(
    ...given: undefined extends Input ? [payload?: Input, options?: JobOptions] : [payload: Input, options?: JobOptions]
  ): HandlerJob<Result>;
  /** The function that runs its jobs, for `handlers` of a {@link SynodWorker}. */
  handler(run: (context: TypedContext<Payload>) => Result | PromiseLike<Result>): NamedHandler;
}

/** Takes everything. */
const ANY: PayloadSchema<never, never> = {
  '~standard': { version: 1, vendor: 'synod', validate: (value) => ({ value: value as never }) },
};

/**
 * Defines a handler once for producers and workers, in a module that both import. Payload and result travel as JSON; their types come from
 * schemas, or are said: `defineHandler<{ to: string }, { sentTo: string }>('welcome')`.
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
        whenThere(run(context), (result) => whenThere(resultSchema['~standard'].validate(result), writeResult)),
      ),
    }),
  };
}

/** Looks at a payload as the worker will see it. A schema that takes its time is left to the worker. */
function check(name: string, schema: PayloadSchema<unknown>, payload: unknown): void {
  const seen: unknown = payload === undefined ? undefined : JSON.parse(JSON.stringify(payload));
  const verdict = schema['~standard'].validate(seen);
  if (!isPromiseLike(verdict) && verdict.issues !== undefined)
    throw invalid('payload', `is not what ${name} takes: ${issuesText(verdict.issues)}`);
}

/** Text, too, as JSON: what comes out is what was returned. */
function writeResult(verdict: PayloadVerdict<unknown>): Uint8Array | undefined {
  if (verdict.issues !== undefined) {
    const error = new Error(`the handler returned what its definition refuses: ${issuesText(verdict.issues)}`);
    error.name = 'InvalidResult';
    throw error;
  }
  return verdict.value === undefined ? undefined : Buffer.from(JSON.stringify(verdict.value));
}
