import type { LeftResult } from '../../shared/execution/result-files.js';
import type { AttemptEnding, StartOrder, ValuesToStore } from '../../shared/protocol/guard-protocol.js';

const NOT_STORED = 'it had succeeded, but its agent ended before its outputs or result were stored';

/**
 * Holds back a success whose outputs or result the agent must store first. Such an ending says `lost`, so that neither
 * the guard's final report nor an agent of an older release can report a success without its values.
 */
export function withPendingValues(
  ending: AttemptEnding,
  { values }: StartOrder,
  left?: LeftResult,
  place?: Pick<ValuesToStore, 'cwd' | 'subdirectory' | 'user'>,
): AttemptEnding {
  if (values === undefined || ending.outcome !== 'succeeded') return ending;
  const hasLargeResult = left !== undefined && 'isLarge' in left;
  const storesResult = hasLargeResult || Buffer.byteLength(ending.result ?? '', 'base64') > values.inlineResultBytes;
  if (!storesResult && values.outputs.length === 0) return ending;
  const { outputs, copiesResult } = values;
  const toStore = { outputs, storesResult, message: ending.message, ...(copiesResult && { copiesResult }), ...place };
  return { ...ending, outcome: 'lost', message: NOT_STORED, toStore };
}
