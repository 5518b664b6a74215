import type { RegisterNode } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FAIR_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { StoredReply } from '../../model/commands/replies.js';

/**
 * Adds a node to the node store, or replaces its record. Refused if the node's restart number (`incarnation`) is lower
 * than the stored one.
 */
export function registerNode(state: JobsState, entry: EntryContext, { node }: RegisterNode): StoredReply {
  const known = state.nodes.get(node.nodeId);
  if (known !== undefined && node.incarnation < known.incarnation) {
    return { type: 'refused', refusal: { code: 'incarnationOutdated', newest: known.incarnation } };
  }
  const dropped = state.nodes.set(node, state.nextOrder(), state.featureLevel >= FAIR_POOLS_LEVEL);
  if (dropped !== undefined) entry.events.push({ type: 'nodeChanged', nodeId: dropped.nodeId, present: false });
  entry.events.push({ type: 'nodeChanged', nodeId: node.nodeId, present: true });
  return { type: 'nodeRegistered' };
}
