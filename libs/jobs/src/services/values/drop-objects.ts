import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { objectName } from '../../model/records/values/value-store.js';
import type { ObjectPlace, ValueUpload } from '../../model/records/values/value-store.js';

/**
 * Tells the leader to delete an object, unless a value still lies in it. An object in an adopted folder is left to the
 * leader's sweep, which first checks that no other cluster uses the store.
 */
export function dropObject(state: JobsState, entry: EntryContext, place: ObjectPlace): void {
  if (place.folder !== state.valueStore.record?.folder || state.values.hasObject(place)) return;
  (entry.droppedObjects ??= []).push(objectName(place));
}

export function dropUpload(state: JobsState, entry: EntryContext, upload: ValueUpload): void {
  state.valueUploads.delete(upload);
  const folder = state.valueStore.record?.folder;
  if (folder !== undefined) dropObject(state, entry, { folder, objectId: upload.order });
}
