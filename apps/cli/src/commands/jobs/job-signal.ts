import { SynodClientError, type Job, type SignalOutcome, type SignalResult } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { keyWithoutPlaceholder } from '../../flags/key-flags.js';
import { awaitedRunText } from '../../output/awaited-run-text.js';
import { purposeText } from '../../output/parameter-text.js';
import type { CliSession } from '../../session/session.js';
import { noteOutdatedRun } from './outdated-notice.js';

interface SignalFlags {
  readonly data?: string;
  readonly reject?: boolean;
  readonly reason?: string;
  readonly idempotencyKey?: string;
}

export function addSignal(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('signal')
    .summary('approve or reject a step or handler that waits for a signal')
    .description(
      "Lets a workflow step with wait: succeed, or fail with --reject. A signal that comes before the step's turn " +
        'is kept. Repeating a signal changes nothing, and a different second signal is refused. ' +
        'A step that waits for a schedule goes on without that run. ' +
        "For a handler's waitForSignal, give the job's id followed by a dot and the signal's name.",
    )
    .argument('<id>', "the step, or the job and its signal's name, such as ID.approve")
    .option('--data <json>', "JSON that becomes the step's result, or that waitForSignal returns")
    .option('--reject', 'fail the step, or make waitForSignal throw')
    .option('--reason <text>', 'reason to record')
    .option(
      '--idempotency-key <key>',
      'repeating the command with the same key has no effect, even after a retry',
      keyWithoutPlaceholder('--idempotency-key'),
    );
  withExamples(command, [
    ['synod jobs --awaiting-signal', 'list the steps and jobs that wait for a signal'],
    [`synod job signal ID.approve --data '{"replicas": 3}'`, 'approve, and pass data to later steps'],
    ['synod job signal ID.approve --reject --reason "wrong region"', 'fail the step'],
  ]);
  command.action(async (jobId: string, { data, ...flags }: SignalFlags) => {
    // An empty value usually comes from an unset shell variable, and a signal can't be corrected later.
    if (data === '') throw new UsageError({ code: 'missingValue' }, '--data is empty: give JSON, or leave it out');
    const result = await session.client.signal(jobId, { ...flags, dataText: data });
    const { outcome, name, warning } = result;
    const decision = flags.reject ? 'rejected' : 'approved';
    if (name !== undefined) {
      const handlerJobId = jobId.slice(0, jobId.lastIndexOf('.'));
      await session.show({ jobId, ...result }, () => handlerOutcomeText(handlerJobId, result, decision));
      return;
    }
    const step = await lookUp(session, jobId);
    if (step !== undefined && !flags.reject) await noteOutdatedRun(session, step);
    const run = step === undefined ? '' : runText(step);
    if (warning !== undefined) session.note(`warning: ${warning}`);
    await session.show(
      { jobId, outcome, ...(warning && { warning }) },
      () => outcomeText(jobId, outcome, decision) + run,
    );
  });
}

/** The signal has been given, so a failed look-up doesn't fail the command. */
async function lookUp(session: CliSession, jobId: string): Promise<Job | undefined> {
  try {
    return await session.client.get(jobId, { loadResult: false });
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}

/** Says what the step's run is for. */
function runText(step: Job): string {
  const purpose = purposeText(step);
  const override = step.awaitedRun?.status === 'overridden' ? `it ${awaitedRunText(step.awaitedRun)}\n` : '';
  return override + (purpose === '' ? '' : `its run is for ${purpose}\n`);
}

function outcomeText(jobId: string, outcome: SignalOutcome, decision: string): string {
  if (outcome === 'kept') return `step ${jobId} is ${decision}; the signal is kept until its turn\n`;
  return outcome === 'repeated' ? `step ${jobId} was ${decision} before\n` : `step ${jobId} is ${decision}\n`;
}

function handlerOutcomeText(jobId: string, { outcome, name, waitsFor }: SignalResult, decision: string): string {
  const subject = `signal ${name} of job ${jobId}`;
  if (outcome === 'delivered') return `${subject} is ${decision}\n`;
  const text =
    outcome === 'repeated'
      ? `${subject} was ${decision} before\n`
      : `${subject} is ${decision}; it is kept until the handler waits for it\n`;
  if (waitsFor === undefined) return text;
  const advice = `if you meant that one, run: synod job signal ${jobId}.${waitsFor}`;
  return `${text}warning: the job still waits for the signal ${waitsFor}; ${advice}\n`;
}
