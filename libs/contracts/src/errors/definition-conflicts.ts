import { unreachable } from '@synod/base';
import type { DefinitionConflict } from '@synod/jobs';

/** Explains a conflict in words that continue the definition's kind and name, as in `schedule backup …`. */
export function conflictText({ cause, set, edit }: DefinitionConflict): string {
  switch (cause) {
    case 'edited': {
      const by = edit?.by ? ` by ${edit.by}` : '';
      const at = edit === undefined ? '' : ` at ${new Date(edit.atMs).toISOString().replace(/\.\d+/, '')}`;
      return `was changed outside apply${by}${at}`;
    }
    case 'notApplied':
      return 'was created outside apply';
    case 'otherSet':
      return set === '' ? 'belongs to no set' : `belongs to the set ${set}`;
    default:
      return unreachable(cause);
  }
}
