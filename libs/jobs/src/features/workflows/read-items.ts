import { WORKFLOW_CORRECTIONS_LEVEL } from '../../model/records/feature-levels.js';
import { excerpt, itemsOf, plainText } from '../../model/records/workflows/result-values.js';
import { MAX_ITEMS } from '../../model/records/workflows/workflow.js';
import { isMalformedList } from './malformed-lists.js';
import type { NotRun } from './read-result.js';

/** Returns the items in the JSON text `value`, which the path `forEach` has led to, or why the step fails. */
export function readItems(forEach: string, value: string, featureLevel: number): readonly string[] | NotRun {
  const text = plainText(value).trim();
  if (featureLevel >= WORKFLOW_CORRECTIONS_LEVEL && isMalformedList(text)) {
    return {
      state: 'failed',
      reason: `${forEach} looks like a list but is not valid JSON: ${excerpt(text)}; write complete JSON with double quotes and no trailing comma (json.dumps in Python), or one item on each line`,
    };
  }
  const items = itemsOf(value);
  if (items === undefined) return { state: 'failed', reason: `${forEach} is no list: ${excerpt(value)}` };
  if (items.length <= MAX_ITEMS) return items;
  return { state: 'failed', reason: `${forEach} has ${items.length} items; at most ${MAX_ITEMS} are allowed` };
}
