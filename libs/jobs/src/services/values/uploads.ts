import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import {
  chargedBytesOf,
  objectName,
  parseObjectName,
  VALUE_UPLOAD_LIFETIME_MS,
} from '../../model/records/values/value-store.js';
import type {
  AbortValueUpload,
  BeginValueUpload,
  CommitValue,
  CommitValues,
  ObjectPlace,
  RenewValueUpload,
  ValueUpload,
} from '../../model/records/values/value-store.js';
import { isSha256 } from '../../model/tables/values/hash-words.js';
import type { ValueObject } from '../../model/tables/values/value-columns.js';
import { dropObject, dropUpload } from './drop-objects.js';
import { refuseWithoutMemory, refuseWithoutRoom } from './room-for-values.js';
import { withUploader } from './uploaders.js';
import { valueTimeOf } from './value-time.js';

const UPLOAD_LOST: StoredReply = { type: 'refused', refusal: { code: 'valueUploadLost' } };

export function beginValueUpload(
  state: JobsState,
  { sizeBytes }: BeginValueUpload,
  envelope: CommandEnvelope,
): StoredReply {
  const store = state.valueStore.record;
  if (store?.marker === undefined) return { type: 'refused', refusal: { code: 'noValueStore' } };
  if (store.folder === undefined) return { type: 'refused', refusal: { code: 'valueStoreUnavailable' } };
  const refusal = refuseWithoutRoom(state, sizeBytes, store.budgetBytes);
  if (refusal !== undefined) return { type: 'refused', refusal };
  const objectId = store.lastObjectId + 1;
  state.valueStore.set({ ...store, lastObjectId: objectId });
  const expiresAtMs = valueTimeOf(state, envelope) + VALUE_UPLOAD_LIFETIME_MS;
  state.valueUploads.set({ order: objectId, sizeBytes, expiresAtMs });
  return { type: 'valueUploadBegun', object: objectName({ folder: store.folder, objectId }) };
}

export function renewValueUpload(state: JobsState, command: RenewValueUpload, envelope: CommandEnvelope): StoredReply {
  const upload = findUpload(state, command.object);
  if (upload === undefined) return UPLOAD_LOST;
  state.valueUploads.set({ ...upload, expiresAtMs: valueTimeOf(state, envelope) + VALUE_UPLOAD_LIFETIME_MS });
  return { type: 'valueUploadRenewed' };
}

export function abortValueUpload(state: JobsState, entry: EntryContext, command: AbortValueUpload): StoredReply {
  const upload = findUpload(state, command.object);
  if (upload !== undefined) dropUpload(state, entry, upload);
  if (upload !== undefined && command.isTaken) leaveSharedFolder(state, entry);
  return { type: 'valueUploadAborted' };
}

/** From now on the cluster only reads the folder, as after a restore. The leader then chooses a new one. */
function leaveSharedFolder(state: JobsState, entry: EntryContext): void {
  for (const upload of state.valueUploads.all()) state.valueUploads.delete(upload);
  state.valueStore.giveUpFolders();
  entry.droppedObjects = [];
}

export function commitValue(
  state: JobsState,
  entry: EntryContext,
  command: CommitValue,
  envelope: CommandEnvelope,
): StoredReply {
  const { sha256, encryptionKey } = command;
  const upload = findUpload(state, command.object);
  const uploaded = parseObjectName(command.object);
  if (upload === undefined || uploaded === undefined || !isSha256(sha256)) return UPLOAD_LOST;
  if (encryptionKey !== undefined && !isSha256(encryptionKey)) return UPLOAD_LOST;
  state.valueUploads.delete(upload);
  const copy = { ...uploaded, sizeBytes: upload.sizeBytes, ...(encryptionKey && { encryptionKey }) };
  const kept = addValue(state, entry, command, copy, envelope);
  dropObject(state, entry, uploaded);
  return { type: 'valueCommitted', object: objectName(kept) };
}

export function commitValues(
  state: JobsState,
  entry: EntryContext,
  { object, values, queue }: CommitValues,
  envelope: CommandEnvelope,
): StoredReply {
  const upload = findUpload(state, object);
  const uploaded = parseObjectName(object);
  const chargedBytes = chargedBytesOf(values);
  if (upload?.sizeBytes !== chargedBytes || uploaded === undefined) return UPLOAD_LOST;
  if (!values.every((it) => it.sizeBytes > 0 && isSha256(it.sha256) && isSha256(it.encryptionKey))) return UPLOAD_LOST;
  // The start of the upload has made room for one record only.
  const refusal = refuseWithoutMemory(state, values.length);
  if (refusal !== undefined) return { type: 'refused', refusal };
  state.valueUploads.delete(upload);
  let offset = 0;
  for (const value of values) {
    const { sizeBytes, encryptionKey } = value;
    const copy = { sizeBytes, encryptionKey, shared: { offset, chargedBytes }, ...uploaded };
    addValue(state, entry, { ...value, ...(queue !== undefined && { queue }) }, copy, envelope);
    offset += sizeBytes;
  }
  dropObject(state, entry, uploaded);
  return { type: 'valueCommitted', object };
}

/** Lets the uploader name a value. Returns the object that holds it: an earlier one, or else that of the new copy. */
function addValue(
  state: JobsState,
  entry: EntryContext,
  { sha256, queue, replaces }: Pick<CommitValue, 'sha256' | 'queue' | 'replaces'>,
  copy: Omit<ValueObject, 'uploaders' | 'usedAtMs' | 'grace'>,
  envelope: CommandEnvelope,
): ObjectPlace {
  const earlier = state.values.find(sha256);
  // The cluster that owns an inherited folder may delete the earlier object at any time.
  const keepsEarlier =
    earlier !== undefined && objectName(earlier) !== replaces && state.valueStore.owns(earlier.folder);
  const kept = keepsEarlier ? earlier : copy;
  state.values.set(sha256, {
    ...kept,
    uploaders: withUploader(
      earlier?.uploaders,
      queue === undefined ? { tokenId: envelope.caller?.tokenId } : { queue },
    ),
    usedAtMs: valueTimeOf(state, envelope),
    grace: earlier === undefined ? 'untilUsed' : 'always',
  });
  if (earlier !== undefined) dropObject(state, entry, earlier);
  return kept;
}

function findUpload({ valueStore, valueUploads }: JobsState, object: string): ValueUpload | undefined {
  const place = parseObjectName(object);
  if (place === undefined || place.folder !== valueStore.record?.folder) return undefined;
  return valueUploads.get(place.objectId);
}
