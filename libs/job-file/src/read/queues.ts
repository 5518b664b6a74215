import type { QueueSettings, RateLimit } from '@synod/client';
import { parseRate } from '../values/times.js';
import { parseSet, type InSet } from './applied-set.js';
import {
  flag,
  isFields,
  keysOf,
  malformed,
  messageOf,
  parsed,
  placementOptions,
  refuseUnknown,
  withoutExtensions,
  type Fields,
} from './fields.js';
import type { FilePlace } from './file-place.js';

/** What a queue and a named limit have besides their settings. */
export interface Pausable extends InSet {
  readonly place: FilePlace;
  /** Whether to pause or resume the queue or limit. Undefined leaves it unchanged. */
  readonly paused: boolean | undefined;
}

export interface QueueOfFile extends Pausable {
  readonly queue: string;
  readonly settings: QueueSettings;
}

/**
 * Parses a section such as `queues: {mail: {maxRunning: 4, rate: 100/1m}}`. Each entry holds a queue's complete
 * settings.
 */
export function parseQueues(queues: unknown, place: FilePlace): QueueOfFile[] {
  if (!isFields(queues)) throw malformed(place, 'needs a mapping of names to settings');
  return Object.entries(queues).map(([queue, fields]) => {
    const at = place.at(queue);
    if (!isFields(fields)) throw malformed(at, 'needs a mapping');
    return {
      ...parsePausable('QueueSettings', fields, at),
      queue,
      settings: messageOf('QueueSettings', fields, at, { rate, ratePerKey: rate, defaultRate: rate, placementOptions }),
    };
  });
}

/** Reads the keys `paused` and `set`, and refuses any other key that is no field of the message `settings`. */
export function parsePausable(settings: string, fields: Fields, place: FilePlace): Pausable {
  refuseUnknown(withoutExtensions(fields), ['paused', 'set', ...keysOf(settings)], place);
  const paused = fields['paused'] === undefined ? undefined : flag(fields['paused'], place.at('paused'));
  return { place, ...parseSet(fields, place), paused };
}

export function rate(value: unknown, place: FilePlace): RateLimit {
  return parsed(value, place, parseRate);
}
