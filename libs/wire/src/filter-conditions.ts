/**
 * Finds the conditions of a job filter that are present but empty. Protobuf drops them, so an unset variable would make
 * a bulk action select more jobs than its caller meant.
 */

/** For these fields of a filter, an unset value means false. */
const SWITCHES: ReadonlySet<string> = new Set(['childJobs', 'awaitingSignal', 'needsAttention']);

/** Returns the names of the conditions that are undefined, null, an empty string or an empty list. */
export function emptyConditionsOf(filter: object): string[] {
  return Object.entries(filter)
    .filter(([name, value]) => !SWITCHES.has(name) && isEmpty(value))
    .map(([name]) => name);
}

/** Whether the filter leaves out any job. `childJobs` doesn't: it selects the same work by its steps and array tasks. */
export function hasCondition(filter: object): boolean {
  return Object.entries(filter).some(([name, value]: [string, unknown]) => {
    if (name === 'labels') return Object.keys(value ?? {}).length > 0;
    return name !== 'childJobs' && value !== false && !isEmpty(value);
  });
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === '' || (Array.isArray(value) && value.length === 0);
}
