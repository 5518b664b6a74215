import type { KeepPolicy, KeepRule } from '@synod/client';
import { isFields, keysOf, malformed, messageOf, refuseUnknown } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Parses `keep`, which has a rule for each outcome. @throws JobFileError */
export function parseKeep(keep: unknown, place: FilePlace): KeepPolicy {
  if (!isFields(keep)) throw malformed(place, 'needs a mapping, such as {succeeded: {for: 1h}}');
  refuseUnknown(keep, keysOf('KeepPolicy'), place);
  return messageOf('KeepPolicy', keep, place, { succeeded: parseRule, failed: parseRule, cancelled: parseRule });
}

function parseRule(rule: unknown, place: FilePlace): KeepRule {
  if (!isFields(rule)) throw malformed(place, 'needs a mapping, such as {for: 1h} or {maxJobs: 100}');
  refuseUnknown(rule, keysOf('KeepRule'), place);
  return messageOf('KeepRule', rule, place, {});
}
