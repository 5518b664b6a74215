import type { SeededRandom } from '@synod/testkit';
import type { METHODS } from '../cluster/methods.js';
import { randomSchedule, SCHEDULE_IDS } from './schedules.js';
import type { ScheduleMethod } from './schedules.js';

export interface ScheduleClientModules {
  readonly random: SeededRandom;
  /** Resolves after this delay on the clients' clock. */
  readonly wait: (delayMs: number) => Promise<void>;
  /**
   * Sends a request to the cluster. If `repeat` is true, the request is retried until it gets a response. `allowed`
   * lists the error reasons that count as a valid response.
   */
  readonly call: <Method extends ScheduleMethod>(
    method: Method,
    request: Parameters<(typeof METHODS)[Method]['requestSerialize']>[0],
    repeat: boolean,
    allowed: readonly string[],
  ) => Promise<void>;
  readonly isStopped: () => boolean;
}

/**
 * How long a client waits to be sure that a timed-out request can no longer take effect. This is longer than a
 * coordinator keeps working on a request.
 */
const FORGOTTEN_MS = 4_000;

/** A simulated client that creates schedules and occasionally changes them. */
export class ScheduleClients {
  /** True once this client has finished and has paused all of its schedules. */
  quiet = false;

  constructor(private readonly modules: ScheduleClientModules) {}

  async run(): Promise<void> {
    const { random, isStopped, wait } = this.modules;
    for (const scheduleId of SCHEDULE_IDS) await this.set(scheduleId);
    const restless = random.chance(0.6);
    while (!isStopped()) {
      await wait(random.between(500, 2_500));
      if (restless && !isStopped()) await this.change(random.pick(SCHEDULE_IDS));
    }
    // Finish by pausing all schedules. Wait first, because an earlier request that timed out could still arrive and
    // resume a paused schedule.
    await wait(FORGOTTEN_MS);
    for (const scheduleId of SCHEDULE_IDS) await this.pause(scheduleId);
    this.quiet = true;
  }

  private async change(scheduleId: string): Promise<void> {
    const { random, call } = this.modules;
    const what = random.pick(['set', 'pause', 'resume', 'resume', 'trigger', 'delete'] as const);
    switch (what) {
      case 'set':
        return this.set(scheduleId);
      case 'pause':
        return this.pause(scheduleId);
      case 'resume':
        return call('resumeSchedule', { scheduleId }, true, UNKNOWN);
      case 'trigger':
        return call('triggerSchedule', { scheduleId }, false, UNKNOWN);
      case 'delete':
        await call('deleteSchedule', { scheduleId }, true, UNKNOWN);
        return this.set(scheduleId);
    }
  }

  private set(scheduleId: string): Promise<void> {
    const spec = randomSchedule(this.modules.random);
    return this.modules.call('setSchedule', { scheduleId, spec }, true, []);
  }

  private pause(scheduleId: string): Promise<void> {
    return this.modules.call('pauseSchedule', { scheduleId, reason: 'simulated' }, true, UNKNOWN);
  }
}

/** The error that is expected for a schedule that was just deleted. */
const UNKNOWN = ['SCHEDULE_UNKNOWN'];
