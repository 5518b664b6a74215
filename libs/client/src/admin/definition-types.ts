import type { LimitSettings, QueueSettings } from '../generated/api-types.js';
import type { NotificationSpec } from './notifications.js';
import type { ScheduleDefinition, ScheduleSpec } from '../schedules/schedule-types.js';
import type { WorkdaysSpec } from '../schedules/workdays.js';

export type DefinitionKind = 'workdays' | 'queue' | 'limit' | 'notification' | 'schedule';

/** A named schedule, queue, limit, set of working days or notification. Exactly one of those five fields must be set. */
export interface Definition {
  readonly name: string;
  readonly schedule?: ScheduleDefinition | ScheduleSpec;
  readonly queue?: QueueSettings;
  readonly limit?: LimitSettings;
  readonly workdays?: WorkdaysSpec;
  readonly notification?: NotificationSpec;
  /** The set that the definition belongs to. If omitted, an existing definition stays in its set. */
  readonly set?: string | undefined;
  /** If true, a schedule, queue or limit starts paused when it is created. It has no effect on an existing one. */
  readonly paused?: boolean | undefined;
  /** The file that holds the definition. Stored with a schedule and its jobs, for information only. */
  readonly file?: string | undefined;
}

/** A definition as the cluster returns it: with defaults filled in, and secrets masked. */
export interface ShownDefinition extends Omit<Definition, 'schedule' | 'paused' | 'file'> {
  readonly schedule?: ScheduleSpec;
}

/** Why a change needs `force`. */
export interface DefinitionConflict {
  /**
   * `edited` if another call changed the definition after it was applied, `notApplied` if it was created by another
   * call, and `otherSet` if it belongs to another set.
   */
  readonly cause: string;
  /** Continues the definition's name, as in `backup belongs to the set production`. */
  readonly message: string;
}

/** What applying or pruning one definition would do. */
export interface DefinitionChange {
  readonly kind: DefinitionKind;
  readonly name: string;
  /**
   * The action `adopt` leaves the definition as it is, and only records it as applied, so that later changes by other
   * calls are noticed.
   */
  readonly action: 'create' | 'update' | 'delete' | 'adopt' | 'none';
  /** Pass this as `ifRevision` to `apply` or `prune`. It is not the revision of a schedule, queue or limit. */
  readonly revision: number;
  /** The definition in the cluster. Set for `update` and `delete`, unless the plan is too large. */
  readonly before: ShownDefinition | undefined;
  /** The new definition. Set for `create` and `update`, unless the plan is too large. */
  readonly after: ShownDefinition | undefined;
  /** True if a secret value changes. Secrets are compared only for a caller who may change the definition. */
  readonly secretChanges: boolean;
  readonly conflict: DefinitionConflict | undefined;
  /** Why this client's token may not make the change. */
  readonly denial: string | undefined;
  /** Why the cluster would refuse the change to any caller. */
  readonly problem: string | undefined;
  /** Consequences that a person should know about. */
  readonly warnings: readonly string[];
  /** The ids of the bundles that this client has to upload before applying the definition. */
  readonly missingBundles: readonly string[];
  /**
   * The files in the bundles that an update takes from a schedule: a short fingerprint for each path. Empty if the plan
   * is too large.
   */
  readonly replacedFiles: Readonly<Record<string, string>>;
}

export interface AppliedDefinition {
  /** `created`, `updated`, `adopted` or `unchanged`. */
  readonly change: string;
  /** The key that the call generated for the definition's webhooks, if any. The key is returned only once. */
  readonly generatedKey?: string;
  /** For a schedule with a timing, its next three times. If it is paused, they apply once it is resumed. */
  readonly nextTimes?: { readonly nominalMs: readonly number[]; readonly timeZone: string; readonly paused: boolean };
}
