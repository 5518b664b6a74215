import type { TimerIndex } from '../../../collections/timer-index.js';
import { assert } from '@synod/base';
import { keyLimits } from '../../records/queues/queue-key.js';
import type { RowTable } from '../../rows/rows.js';
import { isKeyPaused, KeySetup } from './key-setup.js';
import type { KeySettings } from './key-setup.js';
import type { Limiter } from './limiter.js';
import type { QueueSetup } from './queue-setup.js';

/** Stores the settings of single limit keys. Each queue and named limit lists its own keys, in `QueueSetup.keys`. */
export class KeySetupTable {
  /** The number of keys with settings, in all queues and named limits. */
  size = 0;

  constructor(
    private readonly rows: RowTable<KeySetup>,
    private readonly timers: TimerIndex,
  ) {}

  /** Replaces a key's settings. The caller must then settle the key. A key without limits or a pause is not stored. */
  set({ setup, rates }: Limiter, key: string, settings: KeySettings, timeMs: number): void {
    assert(setup !== undefined && rates !== undefined, 'J11 only a queue that tracks its keys has their settings');
    const formerRate = setup.rateOfKey(key);
    const known = setup.keys.at({ key });
    if (settings.revision === 0 && !isKeyPaused(settings)) {
      if (known !== undefined) this.remove(setup, known);
    } else if (known === undefined) {
      const added = new KeySetup(setup.queue, key, settings);
      this.file(setup, added);
      this.rows.add(added);
    } else {
      known.settings = settings;
      this.timers.set(known, settings.timedPause?.untilMs);
      this.rows.change(known);
    }
    // Converting a bucket drops a partly earned token, so repeating the same rate must leave the bucket alone.
    if (!keyLimits.fields.rate.equal(formerRate, setup.rateOfKey(key))) rates.changeRateOfKey(key, formerRate, timeMs);
  }

  /** Removes the settings of all keys of a named limit that is being deleted. */
  clear(setup: QueueSetup): void {
    for (const keySetup of [...setup.keys.ascending()]) this.remove(setup, keySetup);
  }

  /** Adds a key to its queue, also when it comes from a checkpoint. Returns false if the queue already has the key. */
  file(queue: QueueSetup, keySetup: KeySetup): boolean {
    if (!queue.keys.insert(keySetup)) return false;
    this.timers.set(keySetup, keySetup.settings.timedPause?.untilMs);
    this.size += 1;
    return true;
  }

  private remove(queue: QueueSetup, keySetup: KeySetup): void {
    queue.keys.remove(keySetup);
    this.timers.set(keySetup, undefined);
    this.rows.remove(keySetup);
    this.size -= 1;
  }
}
