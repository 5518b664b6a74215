// The fields of a job that its phase and its words depend on. The client library's `Job` and the JSON of the HTTP API
// both fit these types. They differ in how they write a time, so a time is only tested for being set.
import type { ENUM_NAMES } from '../generated/words.js';

/** The words of an enum of the API, such as `timedOut`. The client library reports a newer value as `unknown`. */
export type Word<Enum extends keyof typeof ENUM_NAMES> = keyof (typeof ENUM_NAMES)[Enum] | 'unknown';

type Time = number | string;

export interface ShownJob {
  readonly state?: Word<'JobState'> | undefined;
  readonly waitReason?: Word<'WaitReason'> | undefined;
  readonly finishedAtMs?: Time | undefined;
  readonly cancelRequested?: boolean | undefined;
  readonly skipped?: boolean | undefined;
  readonly markedSucceeded?: boolean | undefined;
  readonly expectedError?: boolean | undefined;
  readonly spec?: { readonly handler?: object | undefined; readonly poll?: object | undefined } | undefined;
  readonly parts?: { readonly allowedFailures?: number | undefined; readonly turn?: string | undefined } | undefined;
  readonly awaitedRun?: { readonly status?: string | undefined } | undefined;
  readonly cleanUp?: ShownCleanUp | undefined;
  readonly journal?: ShownJournal | undefined;
}

export interface ShownCleanUp {
  readonly state?: Word<'CleanUpState'> | undefined;
  readonly failure?: object | undefined;
  readonly awaitsCalledJobs?: boolean | undefined;
  readonly heldSinceMs?: Time | undefined;
}

export interface ShownJournal<Entry extends ShownEntry = ShownEntry> {
  readonly entries: readonly Entry[];
  readonly waitsFor?: string | undefined;
}

export interface ShownEntry {
  readonly name: string;
  readonly kind?: Word<'JournalEntryKind'> | undefined;
  readonly state?: Word<'JournalEntryState'> | undefined;
  readonly cancelled?: boolean | undefined;
  readonly caught?: boolean | undefined;
  readonly tries?: number | undefined;
  readonly untilMs?: Time | undefined;
  readonly children?: readonly ShownCalledJob[] | undefined;
  readonly signals?: readonly string[] | undefined;
  readonly calls?: readonly string[] | undefined;
  readonly topics?: readonly string[] | undefined;
  readonly winner?: { readonly kind?: Word<'WinnerKind'> | undefined; readonly name?: string | undefined } | undefined;
}

export interface ShownCalledJob {
  /** Undefined while the job is unfinished. */
  readonly state?: Word<'JobState'> | undefined;
  readonly error?: object | undefined;
}
