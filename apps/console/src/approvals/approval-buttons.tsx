import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { Facts } from '../components/layout.js';
import { runFacts } from '../job/parameter-values.js';

/** A workflow step that waits for a signal. */
export interface Approval {
  /** The id of the step's own job. Unlike `PARENT.STEP`, it never reaches a later retry that the user hasn't seen. */
  readonly jobId: string;
  readonly step: string;
  readonly prompt: string;
  readonly queue: string | undefined;
  /** The title of the step's workflow. */
  readonly run: string;
  /** The workflow or the step's own job. Both have the run's date and parameters. */
  readonly job: Job;
}

export function questionOf({ prompt, step }: Approval): string {
  return prompt || `Approve ${step}?`;
}

export function ApprovalButtons({ approval }: { approval: Approval }) {
  if (!may('signalJob', approval.queue)) return null;
  return (
    <div class="row" role="group" aria-label={`${approval.step} of ${approval.run}`}>
      <DialogButton class="primary" dialog={<SignalDialog approval={approval} reject={false} />}>
        Approve
      </DialogButton>
      <DialogButton class="bad" dialog={<SignalDialog approval={approval} reject />}>
        Reject
      </DialogButton>
    </div>
  );
}

function SignalDialog({ approval, reject }: { approval: Approval; reject: boolean }) {
  const [{ reason, data }, bind] = useFields({ reason: '', data: '' });
  const verb = reject ? 'Reject' : 'Approve';
  const run = async () => {
    await change('POST', path`/v1/jobs/${approval.jobId}:signal`, { reject, reason, data: data.trim() });
    return `The step ${approval.step} is ${reject ? 'rejected' : 'approved'}.`;
  };
  return (
    <Dialog title={`${verb} this step`} confirm={verb} isDangerous={reject} run={run}>
      <p class="note idle approval-question">{questionOf(approval)}</p>
      <p>
        The step <strong>{approval.step}</strong> of {approval.run}{' '}
        {reject ? 'fails, and the steps that need its success don’t run.' : 'succeeds, and the workflow goes on.'}
      </p>
      <Facts of={runFacts(approval.job)} />
      <Field label="Comment" hint="Optional. Kept with the step and in the audit log." {...bind('reason')} />
      {!reject && (
        <details>
          <summary>Pass data to later steps</summary>
          <Field label="Data" type="lines" hint="JSON, which becomes the step’s result." {...bind('data')} />
        </details>
      )}
    </Dialog>
  );
}
