import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import { readLimit, writeSetLimitRequest, type WireLimit } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { LIMIT_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import { clientError } from '../errors.js';
import type { KeyLimits, Limit, LimitSettings, QueueKey } from '../generated/api-types.js';
import { KeyCalls, type KeyRpcs } from './key-calls.js';
import { pauseFields, type PauseOptions } from './pause-fields.js';
import type { KeysOptions, QueueKeys } from './queue-keys.js';

const KEY_RPCS: KeyRpcs = {
  list: ({ limits }, name, fields, once) => callUnary(limits, 'listLimitKeys', { name, ...fields }, once),
  get: ({ limits }, name, fields, once) => callUnary(limits, 'getLimitKey', { name, ...fields }, once),
  set: ({ limits }, name, fields, once) => callUnary(limits, 'setLimitKey', { name, ...fields }, once),
  pause: ({ limits }, name, fields, once) => callUnary(limits, 'pauseLimitKey', { name, ...fields }, once),
  resume: ({ limits }, name, fields, once) => callUnary(limits, 'resumeLimitKey', { name, ...fields }, once),
  reset: ({ limits }, name, fields, once) => callUnary(limits, 'resetLimitKey', { name, ...fields }, once),
};

/**
 * Manages named limits, which count the jobs of several queues together, in total and for each limit key. Available as
 * `client.limits`. Calls are retried automatically. Except for `list` and `set`, they reject with `notFound` if there is
 * no such limit.
 */
export class LimitsClient {
  static {
    rejectBadArguments(this.prototype, LIMIT_CALLS satisfies MethodRules<LimitsClient>);
  }

  private readonly keyCalls: KeyCalls;

  /** @internal Use `client.limits`. */
  constructor(private readonly calls: Calls) {
    this.keyCalls = new KeyCalls(calls, KEY_RPCS);
  }

  /** Lists the named limits whose queues this client's token covers, sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly Limit[]> {
    const response = await this.calls.withFailover(
      ({ limits }, once) => callUnary(limits, 'listLimits', {}, once),
      options,
    );
    return response.limits.map(limitFromWire);
  }

  /** Returns a named limit. */
  async get(name: string, options: CallOptions = {}): Promise<Limit> {
    const response = await this.calls.withFailover(
      ({ limits }, once) => callUnary(limits, 'getLimit', { name }, once),
      options,
    );
    return limitFromWire(response.limit);
  }

  /**
   * Creates a named limit or replaces all of its settings, and resolves with its new revision. A paused limit stays
   * paused. If `ifRevision` is set and the limit has a different revision, the call rejects with `aborted`.
   */
  async set(
    name: string,
    settings: LimitSettings,
    options: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    const request = setLimitRequest(name, settings, options.ifRevision);
    const { revision } = await this.calls.change(
      ({ limits }, once) =>
        callUnary(limits, 'setLimit', request, { ...once, metadata: knownFieldsMetadata('LimitSettings') }),
      options,
    );
    return Number(revision);
  }

  /** Pauses a named limit, so that no job of its queues starts. The rules are those of {@link QueuesClient.pause}. */
  async pause(name: string, options: PauseOptions = {}): Promise<void> {
    const request = { name, ...pauseFields(options) };
    await this.calls.write(({ limits }, once) => callUnary(limits, 'pauseLimit', request, once), options);
  }

  /** Ends a named limit's manual pause and its timed pause. Its paused keys stay paused. */
  async resume(name: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ limits }, once) => callUnary(limits, 'resumeLimit', { name }, once), options);
  }

  /**
   * Removes a named limit's concurrency limits and rates, resumes it, and resolves with its new revision. It keeps its
   * queues and the settings of its keys.
   */
  async reset(name: string, options: CallOptions & { readonly ifRevision?: number } = {}): Promise<number> {
    const request = checked('ResetLimitRequest', { name, ifRevision: options.ifRevision });
    const { revision } = await this.calls.change(
      ({ limits }, once) => callUnary(limits, 'resetLimit', request, once),
      options,
    );
    return Number(revision);
  }

  /**
   * Deletes a named limit. Its queues and their jobs are kept.
   * @throws SynodClientError `failedPrecondition` while one of its keys has its own limits or is paused, unless `force`
   * is set
   */
  async delete(
    name: string,
    options: CallOptions & { readonly ifRevision?: number; readonly force?: boolean } = {},
  ): Promise<void> {
    const request = checked('DeleteLimitRequest', { name, ifRevision: options.ifRevision, force: options.force });
    await this.calls.change(({ limits }, once) => callUnary(limits, 'deleteLimit', request, once), options);
  }

  /** Lists the keys with the largest backlogs in a limit's queues, and all that have their own limits or are paused. */
  async keys(name: string, options: KeysOptions = {}): Promise<QueueKeys> {
    return this.keyCalls.list(name, options);
  }

  /**
   * Returns one limit key of a named limit, even if the key has neither jobs nor settings. `partial` is true if the
   * counts may be too low.
   */
  async getKey(
    name: string,
    key: string,
    options: CallOptions = {},
  ): Promise<QueueKey & { readonly partial: boolean }> {
    return this.keyCalls.get(name, key, options);
  }

  /**
   * Replaces the limits that one key has in all queues of a named limit together, and resolves with the key's new
   * revision. They may be higher or lower than the limits for each key. A paused key stays paused.
   * @throws SynodClientError `aborted` if `ifRevision` is set and the key has a different revision
   */
  async setKey(
    name: string,
    key: string,
    limits: KeyLimits,
    options: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    return this.keyCalls.set(name, key, limits, options);
  }

  /** Pauses one limit key in all queues of a named limit, as {@link pause} does. Other keys are not held up. */
  async pauseKey(name: string, key: string, options: PauseOptions = {}): Promise<void> {
    return this.keyCalls.pause(name, key, options);
  }

  /** Ends a limit key's manual pause and its timed pause. */
  async resumeKey(name: string, key: string, options: CallOptions = {}): Promise<void> {
    return this.keyCalls.resume(name, key, options);
  }

  /** Removes a limit key's own limits and resumes it. Its jobs are kept. */
  async resetKey(name: string, key: string, options: CallOptions = {}): Promise<void> {
    return this.keyCalls.reset(name, key, options);
  }
}

function limitFromWire(wire: WireLimit | null): Limit {
  if (!wire) throw clientError('internal', 'the coordinator answered without a limit: is it of a newer version?');
  const { settings = { queues: [] }, ...limit } = readLimit(wire);
  return { ...limit, settings };
}

/**
 * Builds the request that sets a named limit. @throws SynodClientError `invalidArgument`
 * @internal
 */
export function setLimitRequest(name: string, settings: LimitSettings, ifRevision?: number) {
  return writeSetLimitRequest({ name, settings: checked('LimitSettings', settings), ifRevision });
}
