import { word } from '../../../record-declarations/cells.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

export const waitReason = word(
  'delay',
  'backOff',
  'overlap',
  'signal',
  'uniqueKey',
  'snooze',
  'scheduleRun',
  'sleep',
  'call',
  'message',
  'stepBackOff',
  'valueStore',
  'stoppedHandler',
  'select',
  'stepFull',
  'caller',
);
/** The reason why a job is in the state `waiting`. */
export type WaitReason = ValueOf<typeof waitReason>;

export interface WaitProperties {
  /** Whether the wait has a time at which it ends, in the job's `waitsUntilMs`. */
  readonly endTime: 'always' | 'optional' | 'never';
  /** Whether the job expires during the wait if its deadline for starting passes. */
  readonly canExpire: boolean;
  /** Whether the wait continues when a user gives the job a new delay. The delay is looked at once the wait is over. */
  readonly outlastsNewDelay: boolean;
  /**
   * Whether the job would be ready if its unique key were free. Such a wait ends when the key is released, and nothing
   * can end it earlier.
   */
  readonly waitsOnlyForKey: boolean;
}

/** The state machine decides by these properties, so changing one needs a new feature level. */
const WAITS: Readonly<Record<WaitReason, WaitProperties>> = {
  delay: { endTime: 'always', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false },
  backOff: { endTime: 'always', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false },
  snooze: { endTime: 'always', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false },
  valueStore: { endTime: 'always', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false },
  overlap: { endTime: 'never', canExpire: true, outlastsNewDelay: true, waitsOnlyForKey: false },
  uniqueKey: { endTime: 'never', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: true },
  stepFull: { endTime: 'never', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false },
  scheduleRun: { endTime: 'optional', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  sleep: { endTime: 'always', canExpire: false, outlastsNewDelay: false, waitsOnlyForKey: false },
  call: { endTime: 'never', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  caller: { endTime: 'never', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  message: { endTime: 'optional', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  select: { endTime: 'optional', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  stepBackOff: { endTime: 'always', canExpire: false, outlastsNewDelay: false, waitsOnlyForKey: false },
  stoppedHandler: { endTime: 'always', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
  signal: { endTime: 'optional', canExpire: false, outlastsNewDelay: true, waitsOnlyForKey: false },
};

const NO_WAIT: WaitProperties = { endTime: 'never', canExpire: true, outlastsNewDelay: false, waitsOnlyForKey: false };

/** Returns the properties of a job's wait. The reason is undefined for a job that isn't waiting. */
export function waitProperties(reason: WaitReason | undefined): WaitProperties {
  return reason === undefined ? NO_WAIT : WAITS[reason];
}
