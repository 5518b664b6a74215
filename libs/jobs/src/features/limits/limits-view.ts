import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { LimitRecord } from '../../model/records/queues/limit.js';
import { keySettingsView } from '../queues/queue-keys-view.js';
import type { KeySettingsView } from '../queues/queue-keys-view.js';
import { refusalOfDeletion } from './handlers.js';

/** What the planner reads of a named limit. It is valid until the next log entry. */
export interface SharedLimit {
  readonly name: string;
  readonly queues: readonly string[];
  /** Returns how many more jobs with this key the limit allows to start, or Infinity. */
  roomOfKey(limitKey: string): number;
}

/** Read-only queries for named limits. */
export interface LimitsView {
  /** Whether there is any named limit. */
  isInUse(): boolean;
  /** Returns all limits, sorted by name. */
  all(): LimitRecord[];
  get(name: string): LimitRecord | undefined;
  /** Returns the limits that a queue is in, sorted by name. */
  ofQueue(queue: string): readonly SharedLimit[];
  /** Returns how many more jobs a limit allows to start, or Infinity. */
  room(name: string): number;
  readonly keys: KeySettingsView;
  /** Returns why pruning the limit would be refused now. */
  refusalOfPruning(name: string): CommandRefusal | undefined;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function limitsView(state: () => JobsState): LimitsView {
  const find = (name: string) => state().limits.find(name);
  return {
    isInUse: () => state().limits.size > 0,
    all() {
      const { limits, timeMs } = state();
      return limits.all().map((limit) => limit.toRecord(timeMs));
    },
    get: (name) => find(name)?.toRecord(state().timeMs),
    ofQueue: (queue) => state().queues.find(queue)?.limits ?? [],
    room: (name) => find(name)?.room(state().timeMs) ?? Infinity,
    keys: keySettingsView(find),
    refusalOfPruning(name) {
      const limit = find(name);
      return limit && refusalOfDeletion(limit, { isPruned: true });
    },
  };
}
