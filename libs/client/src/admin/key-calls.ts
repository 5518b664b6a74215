import {
  readQueueKey,
  writeKeyLimits,
  type WireGetQueueKeyRequestInput,
  type WireGetQueueKeyResponse,
  type WireListQueueKeysRequestInput,
  type WireListQueueKeysResponse,
  type WirePauseQueueKeyRequestInput,
  type WireQueueKey,
  type WireSetQueueKeyRequestInput,
  type WireSetQueueKeyResponse,
} from '@synod/wire';
import type { CallOptions, Calls, Once, OnceOptions } from '../connection/calls.js';
import type { Coordinator } from '../connection/channels.js';
import { checked, required } from '../convert/checks.js';
import { clientError } from '../errors.js';
import type { KeyLimits, QueueKey } from '../generated/api-types.js';
import { pauseFields, type PauseOptions } from './pause-fields.js';
import { checkedKey, type KeysOptions, type QueueKeys } from './queue-keys.js';

const KEYS_PAGE_SIZE = 1_000;

type Rpc<Request, Response> = (
  coordinator: Coordinator,
  owner: string,
  fields: Omit<Request, 'queue'>,
  once: OnceOptions,
) => Promise<Response>;

/** The RPCs for the limit keys of a queue, or of a named limit. They differ only in how they name that owner. */
export interface KeyRpcs {
  readonly list: Rpc<WireListQueueKeysRequestInput, WireListQueueKeysResponse>;
  readonly get: Rpc<WireGetQueueKeyRequestInput, WireGetQueueKeyResponse>;
  readonly set: Rpc<WireSetQueueKeyRequestInput, WireSetQueueKeyResponse>;
  readonly pause: Rpc<WirePauseQueueKeyRequestInput, unknown>;
  readonly resume: Rpc<WireGetQueueKeyRequestInput, unknown>;
  readonly reset: Rpc<WireGetQueueKeyRequestInput, unknown>;
}

/** Implements the methods for limit keys of `client.queues` and `client.limits`. `owner` names a queue or a limit. */
export class KeyCalls {
  constructor(
    private readonly calls: Calls,
    private readonly rpcs: KeyRpcs,
  ) {}

  async list(owner: string, { search, paused, ...options }: KeysOptions): Promise<QueueKeys> {
    const query = checked('ListQueueKeysRequest', {
      search: search ?? '',
      paused: paused ?? false,
      pageSize: KEYS_PAGE_SIZE,
    });
    const ask = (pageToken: string) =>
      this.calls.patiently(bound(this.rpcs.list, owner, { ...query, pageToken }), options);
    const first = await ask('');
    const pages = [first];
    let last = first;
    while (last.nextPageToken !== '') {
      last = await ask(last.nextPageToken);
      pages.push(last);
    }
    return {
      busiest: first.busiest.map(keyFromWire),
      configured: pages.flatMap((page) => page.configured.map(keyFromWire)),
      withoutKey: first.withoutKey ?? undefined,
      partial: pages.some((page) => page.partial),
    };
  }

  async get(owner: string, key: string, options: CallOptions): Promise<QueueKey & { readonly partial: boolean }> {
    const response = await this.calls.patiently(bound(this.rpcs.get, owner, { limitKey: checkedKey(key) }), options);
    return { ...keyFromWire(response.key), partial: response.partial };
  }

  async set(
    owner: string,
    key: string,
    limits: KeyLimits,
    options: CallOptions & { readonly ifRevision?: number },
  ): Promise<number> {
    const fields = {
      limitKey: checkedKey(key),
      limits: writeKeyLimits(checked('KeyLimits', required(limits, 'limits'))),
      ...checked('SetQueueKeyRequest', { ifRevision: options.ifRevision }),
    };
    const { revision } = await this.calls.change(bound(this.rpcs.set, owner, fields), options);
    return Number(revision);
  }

  async pause(owner: string, key: string, options: PauseOptions): Promise<void> {
    await this.calls.write(
      bound(this.rpcs.pause, owner, { limitKey: checkedKey(key), ...pauseFields(options) }),
      options,
    );
  }

  async resume(owner: string, key: string, options: CallOptions): Promise<void> {
    await this.calls.write(bound(this.rpcs.resume, owner, { limitKey: checkedKey(key) }), options);
  }

  async reset(owner: string, key: string, options: CallOptions): Promise<void> {
    await this.calls.write(bound(this.rpcs.reset, owner, { limitKey: checkedKey(key) }), options);
  }
}

function bound<Request, Response>(
  rpc: Rpc<Request, Response>,
  owner: string,
  fields: Omit<Request, 'queue'>,
): Once<Response> {
  return (coordinator, once) => rpc(coordinator, owner, fields, once);
}

function keyFromWire(wire: WireQueueKey | null): QueueKey {
  if (!wire) throw clientError('internal', 'the coordinator answered without a key: is it of a newer version?');
  const { limits = {}, ...key } = readQueueKey(wire);
  return { ...key, limits };
}
