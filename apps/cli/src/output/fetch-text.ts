import type { JobSpec } from '@synod/client';

const SHOWN_HASH_DIGITS = 12;

/** Returns a line for each file that the job downloads. */
export function fetchLines({ exec }: JobSpec): [string, string][] {
  return (exec?.fetch ?? []).map(({ url, sha256, to }) => [
    'fetch',
    `${to} from ${url} (sha256 ${sha256.slice(0, SHOWN_HASH_DIGITS)})`,
  ]);
}
