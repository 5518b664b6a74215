import type { LimitSettings } from '@synod/client';
import { isFields, malformed, messageOf } from './fields.js';
import type { FilePlace } from './file-place.js';
import { parsePausable, rate, type Pausable } from './queues.js';

const EXAMPLE = 'customer: {queues: [mail, webhooks], maxRunningPerKey: 2}';

export interface LimitOfFile extends Pausable {
  readonly name: string;
  readonly settings: LimitSettings;
}

/** Parses the section `limits`. Each entry holds the complete settings of a named limit. */
export function parseLimits(limits: unknown, place: FilePlace): LimitOfFile[] {
  if (!isFields(limits)) throw malformed(place, `needs a mapping of names to settings, such as ${EXAMPLE}`);
  return Object.entries(limits).map(([name, fields]) => {
    const at = place.at(name);
    if (!isFields(fields)) throw malformed(at, `needs a mapping, because limits holds named limits such as ${EXAMPLE}`);
    const common = parsePausable('LimitSettings', fields, at);
    if (fields['queues'] === undefined) throw malformed(at, 'needs queues, the list of queues that count together');
    return { ...common, name, settings: messageOf('LimitSettings', fields, at, { rate, ratePerKey: rate }) };
  });
}
