import { queueSettingsToWire } from '@synod/contracts';
import type { JobsView, SetQueue } from '@synod/jobs';
import { clientTooOld, droppedFields, fieldsUnknownTo } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { checkQueue } from '../../api/access/caller.js';

interface Modules {
  readonly view: Pick<JobsView, 'queue'>;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

/** Rejects with `CLIENT_TOO_OLD` if the command would remove settings from a queue that the caller doesn't know. */
export async function refuseDroppedSettings(
  { view, readPoint }: Modules,
  { queue, settings }: SetQueue,
  call: CallContext,
): Promise<void> {
  const unknown = fieldsUnknownTo(call, 'QueueSettings');
  if (unknown.length === 0) return;
  await readPoint();
  const stored = view.queue(queue)?.settings;
  if (stored === undefined) return;
  const dropped = droppedFields(unknown, 'QueueSettings', {
    stored: queueSettingsToWire(stored),
    replacement: queueSettingsToWire(settings),
  });
  if (dropped.length === 0) return;
  // The message describes the stored settings, so the caller must be allowed to see the queue.
  checkQueue(call, queue);
  throw clientTooOld(`Queue ${queue}`, dropped);
}
