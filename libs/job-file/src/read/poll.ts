import type { PollPolicy } from '@synod/client';
import { isFields, keysOf, malformed, messageOf, refuseUnknown, wholeNumber } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Parses `poll`, which is a mapping and may be empty. @throws JobFileError */
export function parsePoll(poll: unknown, place: FilePlace): PollPolicy {
  if (poll === null) return {};
  if (!isFields(poll)) throw malformed(place, 'needs a mapping, such as {every: 1m, timeout: 12h}');
  refuseUnknown(poll, keysOf('PollPolicy'), place);
  return messageOf('PollPolicy', poll, place, { notYet: parseNotYet });
}

/** Parses one status, or a list of them. */
function parseNotYet(value: unknown, place: FilePlace): number[] {
  const statuses: unknown[] = Array.isArray(value) ? value : [value];
  if (statuses.length === 0) throw malformed(place, 'is empty: list a status, or leave it out for the default');
  return statuses.map((status, index) => wholeNumber(status, place.at(index, '')));
}
