import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Job } from '../api/types.js';
import { Description } from '../components/description.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { Facts } from '../components/layout.js';
import { runFacts } from '../job/parameter-values.js';
import { HandlerFacts } from './handler-facts.js';

/** A workflow step or a handler that waits for a signal. */
export interface Approval {
  /**
   * Where the signal goes. For a handler, that is `ID.NAME`. For a step, it is the id of the step's own job, which unlike
   * `PARENT.STEP` never reaches a later retry that the user hasn't seen.
   */
  readonly target: string;
  /** The name of the step, or of the handler's wait. */
  readonly name: string;
  /** Set if a handler is what waits. */
  readonly handlerJobId?: string;
  readonly prompt: string;
  /** The description of the step, or of the handler's job. */
  readonly description: string | undefined;
  readonly queue: string | undefined;
  /** The title of the step's workflow, or of the handler's job. */
  readonly run: string;
  /** The workflow or the step's own job. Both have the run's date and parameters. */
  readonly job: Job;
}

const STEP_WORDS = {
  noun: 'step',
  approved: 'succeeds, and the workflow goes on.',
  rejected: 'fails, and the steps that need its success don’t run.',
  passData: 'Pass data to later steps',
  dataHint: 'JSON, which becomes the step’s result.',
};

const HANDLER_WORDS: typeof STEP_WORDS = {
  noun: 'request',
  approved: 'is approved, and the handler goes on.',
  rejected: 'is rejected. The handler gets an error, and the job fails unless the handler catches it.',
  passData: 'Pass data to the handler',
  dataHint: 'JSON, which the handler’s wait returns.',
};

export function questionOf({ prompt, name }: Approval): string {
  return prompt || `Approve ${name}?`;
}

export function ApprovalButtons({ approval }: { approval: Approval }) {
  if (!may('signalJob', approval.queue)) return null;
  return (
    <div class="row" role="group" aria-label={`${approval.name} of ${approval.run}`}>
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
  const words = approval.handlerJobId ? HANDLER_WORDS : STEP_WORDS;
  const run = async () => {
    const body = { reject, reason, data: data.trim() };
    const { warning } = await change<{ warning?: string }>('POST', path`/v1/jobs/${approval.target}:signal`, body);
    const outcome = `The ${words.noun} ${approval.name} is ${reject ? 'rejected' : 'approved'}.`;
    return warning ? `${outcome} However, ${warning}` : outcome;
  };
  return (
    <Dialog title={`${verb} this ${words.noun}`} confirm={verb} isDangerous={reject} run={run}>
      <p class="note idle approval-question">{questionOf(approval)}</p>
      <Description text={approval.description} />
      <p>
        The {words.noun} <strong>{approval.name}</strong> of {approval.run} {reject ? words.rejected : words.approved}
      </p>
      {approval.handlerJobId && <HandlerFacts jobId={approval.handlerJobId} />}
      <Facts of={runFacts(approval.job)} />
      <Field label="Comment" hint={`Optional. Kept with the ${words.noun} and in the audit log.`} {...bind('reason')} />
      {!reject && (
        <details>
          <summary>{words.passData}</summary>
          <Field label="Data" type="lines" hint={words.dataHint} {...bind('data')} />
        </details>
      )}
    </Dialog>
  );
}
