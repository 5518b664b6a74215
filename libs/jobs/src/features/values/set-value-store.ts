import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_ADOPTED_FOLDERS } from '../../model/records/value-store.js';
import type { SetValueStore } from '../../model/records/value-store.js';
import { dropUpload } from './drop-objects.js';

/** Sets the store's settings. A changed `keepForMs` applies to all values, and a lower budget removes none. */
export function setValueStore(state: JobsState, entry: EntryContext, command: SetValueStore): StoredReply {
  const { budgetBytes, keepForMs, adopt } = command;
  const before = state.valueStore.record;
  const marker = adopt !== undefined || state.values.size === 0 ? command.marker : before?.marker;
  // The uploads in progress go to the former store.
  if (marker !== before?.marker) for (const upload of state.valueUploads.all()) dropUpload(state, entry, upload);
  const folder = before?.folder ?? command.folder;
  const adopted = new Set([...(before?.adoptedFolders ?? []), ...(adopt ?? [])]);
  adopted.delete(folder);
  state.valueStore.set({
    marker,
    available: command.available && marker !== undefined && marker === command.marker,
    budgetBytes,
    keepForMs,
    folder,
    adoptedFolders: [...adopted].slice(-MAX_ADOPTED_FOLDERS),
    lastObjectId: before?.lastObjectId ?? 0,
    clockOffsetMs: before?.clockOffsetMs ?? 0,
  });
  return { type: 'valueStoreSet' };
}
