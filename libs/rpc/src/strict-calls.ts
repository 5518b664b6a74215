/**
 * Keeps an older server from ignoring a request's new fields, as protobuf would (ADR 0025).
 *
 * A request that sets a field added after the first 0.2 release goes to the method's strict path, and names those
 * fields in a header. A server refuses the call unless it knows every named field.
 * All other requests go to the usual path.
 */
import type { ClientOptions, Interceptor, ServiceDefinition } from '@grpc/grpc-js';
import { addedFieldsIn, isAddedField, methodShape } from '@synod/wire';
import type { CallGuard } from './admission.js';
import { withHeader } from './bearer.js';
import type { CallContext } from './call-context.js';
import { rpcError } from './rpc-error.js';
import type { RpcError } from './rpc-error.js';

const USED_FIELDS_HEADER = 'synod-used-fields';

/**
 * The services whose calls are never strict. Their messages must get through to an older coordinator during an upgrade,
 * and their new fields are optional offers, such as a worker's capabilities, or wait for a feature level.
 */
const LENIENT_SERVICES: ReadonlySet<string> = new Set(['AgentService', 'PaxosService']);

/** Returns the strict path of a method, such as `/synod.v1.JobService/SubmitJobStrict`. */
export function strictPathOf(path: string): string {
  return `${path}Strict`;
}

export function isStrictPath(path: string): boolean {
  return path.endsWith('Strict');
}

/** Returns the names in a header that holds a comma-separated list of fields. */
export function fieldsInHeader({ metadata }: Pick<CallContext, 'metadata'>, header: string): string[] {
  const names = metadata.get(header).flatMap((value) => value.toString().split(','));
  return names.map((name) => camelCased(name.trim())).filter((name) => name !== '');
}

/** Converts the protos' spelling of a field, such as `JobSpec.unique_key`. The values of enums stay as they are. */
function camelCased(name: string): string {
  return name.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/** Extends a method's guard for its strict path: a call that uses a field unknown to this server is refused. */
export function strictGuard(guard: CallGuard | undefined): CallGuard {
  return (call) => {
    refuseUnknownFields(fieldsInHeader(call, USED_FIELDS_HEADER));
    return guard?.(call);
  };
}

/** Throws FEATURE_LEVEL_TOO_LOW unless this server knows all the added fields that a request says it uses. */
export function refuseUnknownFields(usedFields: readonly string[]): void {
  const unknown = usedFields.filter((name) => !isAddedField(camelCased(name)));
  if (unknown.length > 0) throw serverTooOld(unknown);
}

/**
 * Creates the client hook that sends requests with new fields to the strict path. `interceptors` are the client's own.
 * The hook leaves a stream of requests alone, because its path is chosen before its messages are known.
 */
export function strictWhenNeeded(
  definition: ServiceDefinition,
  interceptors: readonly Interceptor[],
): NonNullable<ClientOptions['callInvocationTransformer']> {
  const requestTypes = requestTypesOf(definition);
  return (call) => {
    const { methodDefinition: method, callOptions } = call;
    const request: unknown = call.argument;
    const message = requestTypes.get(method.path);
    if (message === undefined || typeof request !== 'object' || request === null) return call;
    const fields = addedFieldsIn(message, request);
    if (fields.length === 0) return call;
    const usedFields = withHeader(USED_FIELDS_HEADER, fields.join(','));
    return {
      ...call,
      // The interceptors add headers, and the caller may use its metadata again for another request.
      metadata: call.metadata.clone(),
      methodDefinition: { ...method, path: strictPathOf(method.path) },
      // In grpc-js, the interceptors of a call replace those of its client.
      callOptions: { ...callOptions, interceptors: [...interceptors, usedFields] },
    };
  };
}

/** Returns the name of the request message for each of a service's paths whose calls may be strict. */
function requestTypesOf(definition: ServiceDefinition): ReadonlyMap<string, string> {
  const types = new Map<string, string>();
  for (const { path } of Object.values(definition)) {
    const [, service, method] = /^\/synod\.v1\.(\w+)\/(\w+)$/.exec(path) ?? [];
    if (service === undefined || method === undefined || LENIENT_SERVICES.has(service)) continue;
    types.set(path, methodShape(service, method).request);
  }
  return types;
}

function serverTooOld(fields: readonly string[]): RpcError {
  return rpcError(
    'FAILED_PRECONDITION',
    'FEATURE_LEVEL_TOO_LOW',
    `This coordinator is too old to support ${fields.join(', ')}, and has done nothing: upgrade all coordinators first.`,
  );
}
