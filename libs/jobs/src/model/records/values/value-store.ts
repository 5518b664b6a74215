import { added, count, flag, only, optional, orUndefined, text, texts } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since } from '../../../record-declarations/since.js';

// The state machine decides which objects of the value store exist (ADR 0091). Changing one of the constants here
// needs a new feature level.

/** How long an upload is kept after it was begun or renewed. */
export const VALUE_UPLOAD_LIFETIME_MS = 60_000;

/** How long an uploader has to name its value, even if `keepForMs` is shorter. */
export const VALUE_GRACE_MS = 60_000;

/** The least that a value takes from the budget. This bounds the number of small values. */
export const MIN_CHARGED_VALUE_BYTES = 4 * 1024;

/** The most uploads in progress. */
export const MAX_VALUE_UPLOADS = 4_096;

/** How many of its latest uploaders a value remembers. An earlier uploader must upload it again. */
export const MAX_VALUE_UPLOADERS = 100;

/** How many adopted folders the cluster remembers. It gives up the earlier ones. */
export const MAX_ADOPTED_FOLDERS = 1_000;

/**
 * The longest step of the cluster's time by which values age. While anything waits to expire, the leader advances the
 * time twice as often. A longer step is therefore an outage or a wrong clock, and nothing tells which of the two.
 */
export const MAX_AGING_STEP_MS = 60_000;

const traces = record({
  /** A hash of the other clusters' signs of life. It changes whenever one of them is renewed. */
  signsHash: text,
  /** The object with the highest id in each adopted folder that has had any. */
  lastObjects: list(record({ folder: text, objectId: count })),
});
/** What other clusters have left in the store. Any later difference shows that one of them has run since. */
export type StoreTraces = ValueOf<typeof traces>;

const settings = {
  /** The name of the marker object that identifies the store. Undefined if the cluster has no store. */
  marker: orUndefined(text),
  /** True if a majority of the voters can use the store. */
  available: flag,
  budgetBytes: count,
  /** How long a value stays after its last use. */
  keepForMs: count,
};

export const valueStoreRecord = record({
  ...settings,
  /** The folder that new objects go to. Undefined after a restore or a recovery, until the leader sets a new one. */
  folder: orUndefined(text),
  /** The other folders that the cluster owns. It deletes in them, but never writes to them. */
  adoptedFolders: texts,
  /** The id of the latest object. Ids are counted across all folders. */
  lastObjectId: count,
  /** How far the cluster's time has been set back in all. Values are timed by a clock that is ahead by this much. */
  clockOffsetMs: count,
  /** The sum of the steps of the cluster's time by which values have not aged. */
  skippedMs: added(count, 'skippedMs'),
  /** Since when the adopted folders count as unused, by the values' clock, and the traces at that time. */
  adoption: added(record({ sinceMs: count, traces }), 'adoption'),
});
export type ValueStoreRecord = ValueOf<typeof valueStoreRecord>;

export const valueUpload = record({
  /** The id of the object, which is in the cluster's current folder. */
  order: count,
  sizeBytes: count,
  expiresAtMs: count,
});
export type ValueUpload = ValueOf<typeof valueUpload>;

export const setValueStoreCommand = record({
  type: only('setValueStore'),
  ...settings,
  /** A new random name without a slash. The cluster takes it only if it has no folder to write to. */
  folder: text,
  /** Folders that the cluster owns from now on. Present, even if empty, only at an operator's request. */
  adopt: optional(texts),
  /** The traces at the adoption. Without them, the retention of the folders starts only with `reviseAdoption`. */
  traces: added(since(15, traces), 'traces'),
});
/**
 * Sets the store's settings. The marker changes only with `adopt`, or while no value is stored. Otherwise a different
 * marker makes the store unavailable.
 */
export type SetValueStore = ValueOf<typeof setValueStoreCommand>;

export const reviseAdoptionCommand = record({ type: only('reviseAdoption'), traces: optional(traces) });
/**
 * Records that another cluster has used the store since the adoption. With `traces`, the retention of the adopted
 * folders starts again. Without them, the cluster gives those folders up.
 */
export type ReviseAdoption = ValueOf<typeof reviseAdoptionCommand>;

export const beginValueUploadCommand = record({ type: only('beginValueUpload'), sizeBytes: count });
/** Reserves room in the budget, and issues the name of a new object. */
export type BeginValueUpload = ValueOf<typeof beginValueUploadCommand>;

export const renewValueUploadCommand = record({ type: only('renewValueUpload'), object: text });
export type RenewValueUpload = ValueOf<typeof renewValueUploadCommand>;

export const abortValueUploadCommand = record({
  type: only('abortValueUpload'),
  object: text,
  /** The store already had this object, so another cluster writes to the folder. This cluster gives its folders up. */
  isTaken: added(since(15, only(true)), 'isTaken'),
});
/** Drops an upload. It does nothing if the upload has already been committed or dropped. */
export type AbortValueUpload = ValueOf<typeof abortValueUploadCommand>;

export const commitValueCommand = record({
  type: only('commitValue'),
  object: text,
  sha256: text,
  /** The queue of the attempt that has uploaded the value. If absent, the uploader is the caller's token. */
  queue: optional(text),
  /** An earlier object with this hash, which the coordinator has found missing or damaged. */
  replaces: optional(text),
  /** The key with which the object is encrypted, as 64 hexadecimal digits in lower case (ADR 0098). */
  encryptionKey: added(since(16, text), 'encryptionKey'),
});
/**
 * Turns a complete upload into a value, and lets the uploader name it. If the cluster already has the value in one of
 * its own folders, the earlier object stays and the new one is dropped.
 */
export type CommitValue = ValueOf<typeof commitValueCommand>;

export const commitValuesCommand = record({
  type: only('commitValues'),
  object: text,
  /** The values in the order in which they lie in the object, without gaps. See {@link commitValueCommand} for the fields. */
  values: list(record({ sha256: text, sizeBytes: count, replaces: optional(text), encryptionKey: text })),
  queue: optional(text),
});
/**
 * Like {@link CommitValue}, for an object that holds several values of one uploader. The upload must have reserved
 * {@link chargedBytesOf} the values. The object, and that charge, stay until its last value is dropped.
 */
export type CommitValues = ValueOf<typeof commitValuesCommand>;

/** The uploader of a value: the queue of an attempt, or the token of a client, which is undefined without one. */
export type Uploader = { readonly queue: string } | { readonly tokenId: string | undefined };

/** Identifies an object in the store. Its name there is `FOLDER/ID`. */
export interface ObjectPlace {
  readonly folder: string;
  readonly objectId: number;
}

export function objectName({ folder, objectId }: ObjectPlace): string {
  return `${folder}/${objectId}`;
}

/** The inverse of {@link objectName}. Returns undefined for any other text. */
export function parseObjectName(name: string): ObjectPlace | undefined {
  const [, folder, digits] = /^([^/]+)\/([1-9]\d{0,14})$/.exec(name) ?? [];
  return folder === undefined ? undefined : { folder, objectId: Number(digits) };
}

/** The bytes that a value of this size takes from the budget. */
export function chargedValueBytes(sizeBytes: number): number {
  return Math.max(sizeBytes, MIN_CHARGED_VALUE_BYTES);
}

/** The bytes that these values take from the budget together, whether or not they share an object. */
export function chargedBytesOf(values: readonly { readonly sizeBytes: number }[]): number {
  return values.reduce((sum, { sizeBytes }) => sum + chargedValueBytes(sizeBytes), 0);
}
