import { join } from 'node:path';
import { formatBytes } from '@synod/base';
import { SynodClientError, type Job } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { CliError, describeFailure, EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import { stateOf } from '../../output/child-jobs-text.js';
import type { CliSession } from '../../session/session.js';
import { findOutputs, type JobOutput } from '../../values/job-outputs.js';
import { readValue } from '../../values/read-value.js';
import { checkTarget, saveOutput } from '../../values/save-outputs.js';

interface DownloadFlags {
  readonly to?: string;
  readonly force?: boolean;
  readonly payload?: boolean;
  readonly result?: boolean;
}

/** The reasons for which one output can't be had, although the others can. */
const LOST_VALUE_REASONS = ['VALUE_EXPIRED', 'VALUE_MISSING', 'VALUE_DAMAGED'];

export function addDownload(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('download')
    .summary("save a job's outputs, or print its payload or result")
    .description(
      'Saves the files and directories that a command has named as its outputs. Those of a workflow or an array go ' +
        'into a folder for each step and item, as in $SYNOD_INPUTS. Exits with 1 if an output is lost or has expired.',
    )
    .argument('<id>', 'id of the job, or ID.STEP')
    .option('--to <dir>', 'directory to save the outputs in (default: the current directory)')
    .option('--force', 'replace files and whole directories that exist')
    .option('--payload', "write the handler's payload to standard output instead")
    .option('--result', "write the job's result to standard output instead");
  withExamples(command, [
    ['synod job download ID --to reports', 'save the outputs of all steps in reports/STEP'],
    ['synod job download ID.extract --result > rows.json', 'save the result of one step'],
  ]);
  command.action(async (jobId: string, flags: DownloadFlags) => {
    refuseConflicts(flags);
    const found = await session.client.get(jobId, { loadResult: false });
    if (flags.payload) await session.print(await payloadOf(session, found));
    else if (flags.result) await session.print(await resultOf(session, found));
    else await saveOutputs(session, found, flags);
  });
}

function refuseConflicts(flags: DownloadFlags): void {
  const [first, second] = (['payload', 'result', 'to', 'force'] as const).filter((name) => flags[name] !== undefined);
  if (second === undefined || first === 'to') return;
  const option = `--${first}`;
  throw new UsageError({ code: 'invalidCombination', option }, `${option} and --${second} exclude each other`);
}

async function payloadOf({ client }: CliSession, { jobId, spec: { handler } }: Job): Promise<Uint8Array> {
  if (handler === undefined) throw nothingToDownload(`job ${jobId} has no payload, because it runs no handler`);
  if (handler.secretPayload) throw nothingToDownload(`the payload of job ${jobId} is secret`);
  return handler.payloadRef ? readValue(client, { jobId }, handler.payloadRef) : (handler.payload ?? Buffer.alloc(0));
}

async function resultOf(session: CliSession, job: Job): Promise<Uint8Array> {
  const { client } = session;
  const { jobId, spec, attempts, state } = job;
  // A nested workflow returns the result of one of its steps. With items, the job is an array of such workflows.
  const resultStep = spec.array === undefined ? spec.workflow?.result : undefined;
  if (resultStep) return resultOf(session, await client.get(`${jobId}.${resultStep}`, { loadResult: false }));
  if (job.parts !== undefined)
    throw nothingToDownload(`job ${jobId} has no result of its own: name a child, as in ${jobId}.STEP`);
  if (job.attemptsNotKept) throw nothingToDownload(`the result of job ${jobId} is no longer kept`);
  const last = attempts.at(-1);
  if (last?.resultMasked && session.io.stdout.isTTY !== true) {
    const advice = `look at it with: synod job show ${jobId}`;
    throw nothingToDownload(
      `a secret was masked in the result of job ${jobId}, so it is written only to a terminal; ${advice}`,
    );
  }
  if (last?.resultRef !== undefined) return readValue(client, { jobId }, last.resultRef);
  const result = last?.result ?? Buffer.from(job.awaitedRun?.result ?? job.signal?.data ?? '');
  if (result.length > 0 || state === 'succeeded') return result;
  throw nothingToDownload(`job ${jobId} has no result: its state is ${stateOf(job)}`);
}

async function saveOutputs(session: CliSession, job: Job, { to = '.', force = false }: DownloadFlags): Promise<void> {
  const { outputs, gaps } = await findOutputs(session.client, job);
  const [onlyGap] = gaps.length === 1 ? gaps : [];
  if (outputs.length === 0)
    throw nothingToDownload(onlyGap ?? `job ${job.jobId} has no outputs; its result is printed with --result`);
  for (const output of outputs) await checkTarget(to, output, force);
  for (const gap of gaps) session.note(gap);

  const saved: { readonly path: string; readonly sizeBytes: number }[] = [];
  const interrupted = new AbortController();
  const stopListening = session.io.onInterrupt(() => interrupted.abort());
  try {
    for (const output of outputs) {
      if (!(await unlessLost(session, output, saveOutput(session.client, to, output, interrupted.signal)))) continue;
      const file = { path: join(to, output.path), sizeBytes: output.value.sizeBytes };
      saved.push(file);
      if (!session.structured) await session.show(file, ({ path }) => `${path} (${formatBytes(file.sizeBytes)})\n`);
    }
  } catch (error) {
    if (!interrupted.signal.aborted) throw error;
    session.exitStatus = EXIT.interrupted;
  } finally {
    stopListening();
  }
  if (session.structured) await session.print(session.document(saved));
}

/** Returns whether the output was saved. A value that is lost is reported, and doesn't keep the others from being saved. */
async function unlessLost(session: CliSession, { path }: JobOutput, saving: Promise<void>): Promise<boolean> {
  try {
    await saving;
    return true;
  } catch (error) {
    if (!(error instanceof SynodClientError) || !LOST_VALUE_REASONS.includes(error.facts.reason ?? '')) throw error;
    session.note(`${path} was not saved: ${describeFailure(error).line}`);
    session.exitStatus = EXIT.failure;
    return false;
  }
}

function nothingToDownload(message: string): CliError {
  return new CliError('nothingToDownload', message);
}
