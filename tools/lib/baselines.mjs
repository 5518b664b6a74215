// The compiled schema of each release, in proto/releases. `npm run release -- --freeze` records a new one.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './workspace.mjs';

/** Returns the path of the baseline of a series, such as `0.5`, relative to the repository. */
export const baselineOf = (series) => `proto/releases/${series}.binpb`;

/** Returns the series that have a baseline, oldest first. */
export function frozenSeries() {
  return readdirSync(join(ROOT, 'proto/releases'))
    .flatMap((file) => /^(\d+\.\d+)\.binpb$/.exec(file)?.[1] ?? [])
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}
