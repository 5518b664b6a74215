import type { DeregisterNode } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';

/**
 * Removes a node from the node store. Does nothing if the node is unknown, or has since restarted and registered again.
 */
export function deregisterNode(state: JobsState, entry: EntryContext, command: DeregisterNode): StoredReply {
  const { nodeId, incarnation } = command;
  const known = state.nodes.get(nodeId);
  if (known !== undefined && known.incarnation <= incarnation) {
    state.nodes.remove(nodeId);
    entry.events.push({ type: 'nodeChanged', nodeId, present: false });
  }
  return { type: 'nodeDeregistered' };
}
