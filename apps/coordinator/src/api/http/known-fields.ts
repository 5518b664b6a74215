import { ALL_FIELDS } from '@synod/rpc';
import { addedFieldsOf, FROZEN_FIELDS } from '@synod/wire';

const DEFINITION_FIELDS = new Set(['ScheduleSpec', 'QueueSettings', 'SsoProvider'].flatMap(addedFieldsOf));

/** The fields of definitions that each released Python library knows, by its `User-Agent`. */
const KNOWN_BY_USER_AGENT: ReadonlyMap<string, string> = new Map(
  FROZEN_FIELDS.map(({ series }, index) => {
    const userAgent = series === '0.2' ? 'synod-python' : `synod-python/${series}`;
    const known = FROZEN_FIELDS.slice(0, index + 1).flatMap(({ added }) => added);
    return [userAgent, known.filter((name) => DEFINITION_FIELDS.has(name)).join(',')];
  }),
);

/**
 * Returns the value of `synod-known-fields` for an HTTP client (ADR 0025). JSON keeps the fields that a client doesn't
 * know, so a request that lacks a field is meant to remove it. But the Python library drops them when it reads.
 */
export function fieldsKnownTo(userAgent = ''): string {
  return KNOWN_BY_USER_AGENT.get(userAgent) ?? ALL_FIELDS;
}
