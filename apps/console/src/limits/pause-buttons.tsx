import { change } from '../api/requests.js';
import { Action } from '../components/action.js';
import { DialogButton, ReasonDialog } from '../components/dialog.js';
import { abridged } from '../text/format.js';
import type { Pause } from './pause.js';
import { mayChange } from './may-change.js';
import { apiPathOf, type Scope } from './scope.js';

const MAX_NAME_IN_BUTTON = 20;

interface Props {
  readonly scope: Scope;
  /** If set, the buttons act on this key of the scope. */
  readonly limitKey?: string;
  readonly pause: Omit<Pause, 'pauseReason'>;
  /** Set where the page shows another scope. The buttons then name their scope, and a toast reports the change. */
  readonly namesScope?: boolean;
}

/** The buttons that pause and resume a queue, a named limit, or one of their keys. */
export function PauseOrResume({ scope, limitKey, pause: { paused, pausedUntilMs }, namesScope }: Props) {
  const { kind, name, queues } = scope;
  const isKey = limitKey !== undefined;
  if (!mayChange(scope, paused ? 'resume' : 'pause', isKey ? 'key' : 'scope')) return null;
  const subject = isKey ? `the key “${limitKey}” in the ${kind} ${name}` : name;
  const suffix = namesScope ? ` in ${abridged(name, MAX_NAME_IN_BUTTON)}` : '';
  const send = async (verb: 'pause' | 'resume', reason?: string) => {
    await change('POST', `${apiPathOf(scope)}${isKey ? '/key' : ''}:${verb}`, { limitKey, reason });
    return namesScope ? `You have ${verb}d ${subject}.` : undefined;
  };
  const resume = <Action run={() => send('resume')}>Resume{suffix}</Action>;
  if (paused) return resume;
  const dialog = (
    <ReasonDialog title={`Pause ${subject}`} confirm="Pause it" run={(reason) => send('pause', reason)}>
      No more of its jobs start{kind === 'limit' && ` in ${queues.join(', ')}`}. Those that run go on.
    </ReasonDialog>
  );
  return (
    <>
      {pausedUntilMs !== undefined && resume}
      <DialogButton dialog={dialog}>Pause{suffix}</DialogButton>
    </>
  );
}
