import type { Limit, QueueKey } from '../api/types.js';
import { DialogButton } from '../components/dialog.js';
import { PauseOrResume } from '../limits/pause-buttons.js';
import { mayChange } from '../limits/may-change.js';
import { limitsAround, scopeOfLimit, type Scope } from '../limits/scope.js';
import { KeyEditor } from './key-editor.js';

interface Props {
  readonly scope: Scope;
  readonly entry: QueueKey;
  readonly limits: readonly Limit[];
}

/** The buttons of a key's row. A queue's key can also be paused in each of the queue's named limits. */
export function KeyActions({ scope, entry, limits }: Props) {
  const { limitKey, blockedBy, blockingLimit } = entry;
  return (
    <div class="row key-actions">
      <PauseOrResume scope={scope} limitKey={limitKey} pause={entry} />
      {mayChange(scope, 'set', 'key') && (
        <DialogButton dialog={<KeyEditor scope={scope} entry={entry} />}>Edit</DialogButton>
      )}
      {limitsAround(scope, limits).map((limit) => (
        <PauseOrResume
          key={limit.name}
          scope={scopeOfLimit(limit)}
          limitKey={limitKey}
          pause={{ paused: blockedBy === 'keyPaused' && blockingLimit === limit.name }}
          namesScope
        />
      ))}
    </div>
  );
}

/** Whether the user gets any button for the keys of this scope. */
export function hasKeyActions(scope: Scope, limits: readonly Limit[]): boolean {
  return [scope, ...limitsAround(scope, limits).map(scopeOfLimit)].some((it) => mayChange(it, 'pause', 'key'));
}
