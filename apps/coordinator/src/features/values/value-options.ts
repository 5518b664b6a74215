import type { Timers } from '@synod/base';
import { option, UsageError } from '@synod/config';
import type { ProxySettings } from '@synod/outbound';
import { requireRoom } from '@synod/storage';
import { openValueStore, parseLocation } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
const DAY_MS = 86_400_000;
const group = 'Large values';

export const VALUE_OPTIONS = {
  valueStore: option.string({
    summary:
      'Where large payloads, results and output files are kept: s3://BUCKET/PREFIX, with the standard AWS variables for ' +
      'the endpoint and credentials, or a directory that all coordinators share. Set it on every coordinator',
    valueName: 'url|dir',
    group,
  }),
  keepValuesFor: option.durationMs({
    summary: 'How long a value is kept after its last use. Set it on every coordinator',
    minMs: 1_000,
    maxMs: 3_650 * DAY_MS,
    default: 7 * DAY_MS,
    group,
  }),
  valueBudget: option.size({
    summary: 'Total size of the stored values, beyond which uploads are refused. Set it on every coordinator',
    minBytes: MIB,
    maxBytes: 1024 * 1024 * GIB,
    default: 100 * GIB,
    group,
  }),
};

/** This coordinator's value store, and the settings that it proposes while it leads. */
export interface OwnStore {
  readonly store: ValueStore;
  readonly location: string;
  readonly budgetBytes: number;
  readonly keepForMs: number;
}

/** Opens the store without contacting it. Resolves with undefined without `--value-store`. Throws UsageError. */
export async function openOwnStore(
  options: { readonly valueStore: string | undefined; readonly keepValuesFor: number; readonly valueBudget: number },
  modules: { readonly timers: Timers; readonly proxy?: ProxySettings | undefined },
): Promise<OwnStore | undefined> {
  if (!options.valueStore) return undefined;
  const location = parseLocation(options.valueStore);
  if (location === undefined) {
    throw new UsageError(
      { code: 'invalidValue', option: '--value-store' },
      '--value-store must be a directory or s3://BUCKET/PREFIX, with a prefix of letters, digits and . _ - = /. ' +
        'Give the address of an S3 server in AWS_ENDPOINT_URL',
    );
  }
  return {
    store: await openValueStore(location, {
      ...modules,
      requireRoom: (directory, bytes) => requireRoom(directory, bytes, 'retained'),
    }),
    location: location.name,
    budgetBytes: options.valueBudget,
    keepForMs: options.keepValuesFor,
  };
}
