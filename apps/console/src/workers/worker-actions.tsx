import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Worker } from '../api/types.js';
import { Action } from '../components/action.js';
import { Dialog, DialogButton, ReasonDialog } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { parseDuration } from '../text/durations.js';

const set = (workerId: string, body: object) => change('PUT', path`/v1/workers/${workerId}/scheduling`, body);

export function WorkerActions({ workerId, state, scheduling }: Worker) {
  if (!may('setWorkerScheduling')) return null;
  const cordon = (
    <ReasonDialog
      title={`Cordon ${workerId}`}
      confirm="Cordon it"
      run={(reason) => set(workerId, { scheduling: 'cordoned', reason })}
    >
      It gets no new jobs. Running jobs continue.
    </ReasonDialog>
  );
  return (
    <>
      {scheduling !== 'active' && (
        <Action run={() => set(workerId, { scheduling: 'active' })}>Return to service</Action>
      )}
      {state === 'online' && scheduling === 'active' && <DialogButton dialog={cordon}>Cordon</DialogButton>}
      {state === 'online' && scheduling !== 'draining' && (
        <DialogButton dialog={<Drain workerId={workerId} />}>Drain</DialogButton>
      )}
    </>
  );
}

function Drain({ workerId }: { workerId: string }) {
  const [{ reason, after }, bind] = useFields({ reason: '', after: '' });
  const run = async () =>
    set(workerId, { scheduling: 'draining', reason, evictAfterMs: parseDuration(after, 'Move jobs after') });
  return (
    <Dialog title={`Drain ${workerId}`} confirm="Drain it" run={run}>
      <div class="fields">
        <Field label="Reason" {...bind('reason')} />
        <Field
          label="Move jobs after"
          placeholder="never"
          hint="Such as 10m: what still runs then restarts elsewhere."
          {...bind('after')}
        />
      </div>
      <p>
        It gets no new jobs.{' '}
        <a href={withBase(withQuery('/placement', { remove: workerId }))}>See which keys would move.</a>
      </p>
    </Dialog>
  );
}
