import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_ADOPTED_FOLDERS } from '../../model/records/values/value-store.js';
import type { ReviseAdoption, SetValueStore, StoreTraces } from '../../model/records/values/value-store.js';
import { dropUpload } from './drop-objects.js';
import { valueTimeOf } from './value-time.js';

/** Sets the store's settings. A changed `keepForMs` applies to all values, and a lower budget removes none. */
export function setValueStore(
  state: JobsState,
  entry: EntryContext,
  command: SetValueStore,
  envelope: CommandEnvelope,
): StoredReply {
  const { budgetBytes, keepForMs, adopt, traces } = command;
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
    ...(before?.skippedMs !== undefined && { skippedMs: before.skippedMs }),
    ...(before?.adoption !== undefined && adopt === undefined && { adoption: before.adoption }),
  });
  if (traces !== undefined) retainAdoptedFolders(state, traces, valueTimeOf(state, envelope));
  return { type: 'valueStoreSet' };
}

export function reviseAdoption(state: JobsState, { traces }: ReviseAdoption, envelope: CommandEnvelope): StoredReply {
  if (traces === undefined) state.valueStore.giveUpAdoptedFolders();
  else retainAdoptedFolders(state, traces, valueTimeOf(state, envelope));
  return { type: 'valueStoreSet' };
}

/** Starts the retention of the adopted folders. Another cluster may have used any of their objects until now. */
function retainAdoptedFolders({ valueStore }: JobsState, traces: StoreTraces, sinceMs: number): void {
  const store = valueStore.record;
  if (store === undefined || store.adoptedFolders.length === 0) return;
  valueStore.set({ ...store, adoption: { sinceMs, traces } });
}
