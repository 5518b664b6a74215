import { CONTAINER_KEYS } from './containers.js';
import { malformed, type Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Keys from other workflow systems, each with the equivalent to suggest in the error message. */
const FOREIGN_KEYS: readonly (readonly [keys: RegExp, here: string])[] = [
  [/^(after|depends|depends_on|dependsOn|dependencies|requires)$/, 'needs: [extract]'],
  [/^(withItems|withParam|for_each|matrix)$/, 'forEach: [a, b], or forEach: extract.files'],
  [/^(finally|onExit|on_exit|ensure)$/, 'a step with always: true'],
  [/^if$/, 'when: extract.rows > 0'],
  [/^(steps|tasks|workflow)$/, 'jobs:, with needs between them'],
  [/^(run|command|commands|cmd)$/, 'exec: for one command, or script: for several lines'],
  [/^container$/, 'image: python:3.13-slim'],
  [/^entrypoint$/, "exec:, which replaces the image's entrypoint"],
  [/^(volumes|volumeMounts)$/, 'mounts: [/srv/data:/data:ro]'],
  [/^(imagePullPolicy|pull_policy)$/, 'pull: missing, always or never'],
];

/** Keys of a single job that are often written one level too high, as if they were defaults. */
const KEYS_OF_JOBS: readonly string[] = ['retries', 'retry', 'fetch', ...CONTAINER_KEYS];

/** Checks a mapping that contains jobs, such as a schedule or the top level of a file, for keys that belong in a job. */
export function refuseKeysOfJobs(fields: Fields, place: FilePlace): void {
  refuseForeignKeys(fields, place);
  const key = KEYS_OF_JOBS.find((name) => name in fields);
  if (key !== undefined) throw malformed(place.at(key, ''), `has the key ${key}: write it in each job or step`);
}

/** Throws if a mapping has a key from another workflow system, such as `depends_on` or `run`. */
export function refuseForeignKeys(fields: Fields, place: FilePlace): void {
  for (const key of Object.keys(fields)) {
    const [, here] = FOREIGN_KEYS.find(([keys]) => keys.test(key)) ?? [];
    if (here !== undefined) throw malformed(place.at(key, ''), `has the key ${key}: write ${here}`);
  }
}
