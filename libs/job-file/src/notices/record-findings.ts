import { ENVIRONMENT_KEYS } from '../read/environment.js';
import type { FilePlace } from '../read/file-place.js';
import { RUN_KEYS } from '../read/job-keys.js';
import { IGNORE_KEY, keyName, type Finding } from './finding.js';

/**
 * Records the findings about the definition at `place` as notices or errors, except those that its author ignores. The
 * output of `schedule show` gets only notices, because it is a stored schedule, which must be accepted again.
 */
export function record(place: FilePlace, findings: readonly Finding[]): void {
  if (findings.length === 0) return;
  const isShown = place.outer(['scheduleId']) !== undefined && place.outer(['spec']) !== undefined;
  recordAsFound(place, isShown ? findings.map(({ key, text }) => ({ key, text })) : findings);
}

/** Like {@link record}, but an error stays an error in the output of `schedule show`, which may have been edited. */
export function recordAsFound(place: FilePlace, findings: readonly Finding[]): void {
  for (const { key, text, isError } of findings) {
    const name = keyName(key);
    const at = placeOfKey(place, key);
    if (at.isListedIn(IGNORE_KEY, name)) continue;
    if (isError) at.refuse(`${text}. ${howToIgnore(at, name)}`);
    else at.notice(text);
  }
}

export function placeOfScheduledJob(schedule: FilePlace): FilePlace {
  return schedule.has(['job']) ? schedule.at('job') : schedule;
}

export function placeOfOnFailure(job: FilePlace): FilePlace {
  // A schedule may have the key beside its `job`.
  const written = job.has(['onFailure']) ? undefined : job.outer(['onFailure'])?.called('onFailure');
  return written ?? job.at('onFailure');
}

function howToIgnore({ file }: FilePlace, name: string): string {
  const way = /\.json$/i.test(file)
    ? `add "${IGNORE_KEY}": [${JSON.stringify(name)}] to the definition`
    : 'end the line with # synod-ignore';
  return `If it is meant as it stands, ${way}`;
}

/** Finds the line of a key, which may stand beside the task, inside it, or beside the `jobs` that inherit it. */
function placeOfKey(place: FilePlace, key: Finding['key']): FilePlace {
  const [first, second] = key;
  const asWord = first === 'args' && typeof second === 'number' ? [['exec', second + 1]] : [];
  const own = [['exec', ...key], ['http', ...key], key, ['job', ...key], ...asWord].find((path) => place.has(path));
  if (own !== undefined) return place.inner(own);
  const isInherited = [...ENVIRONMENT_KEYS, ...RUN_KEYS].includes(String(first));
  const outer = isInherited ? place.outer(key) : undefined;
  // A shorter form, such as a URL in place of a mapping, has the value under fewer keys.
  const shorter = [key.slice(0, 1), ['exec'], ['http']].find((path) => place.has(path));
  return outer ?? place.inner(shorter ?? []);
}
