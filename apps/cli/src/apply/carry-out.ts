import { SynodClientError, type AppliedDefinition, type JobSpec } from '@synod/client';
import { CliError, EXIT } from '../errors/failure.js';
import { uploadBundles } from '../files/upload.js';
import { webhookKeyText } from '../output/webhook-text.js';
import { nextTimesText } from '../schedule-options/next-times.js';
import type { CliSession } from '../session/session.js';
import { counted } from '../text/counted.js';
import { lineAbout, problemLines, titleOf, type Plan, type PlannedChange } from './plan.js';

/** Prints each reason why the plan can't be carried out, and throws if there is any. @throws CliError `planRefused` */
export function refuseBlockedPlan(session: CliSession, plan: Plan, force: boolean): void {
  const problems = problemLines(plan);
  const denials = plan.changes.flatMap((change) =>
    change.denial === undefined ? [] : lineAbout(change, change.denial),
  );
  const conflicts = plan.changes.flatMap((change) =>
    change.conflict === undefined || force ? [] : lineAbout(change, change.conflict.message),
  );
  const lines = [...problems, ...denials, ...conflicts];
  if (lines.length === 0) return;
  for (const line of lines) session.note(line);
  const advice = conflicts.length === 0 ? '' : '; bring the files in line with the cluster, or overwrite with --force';
  throw new CliError('planRefused', `nothing was changed${advice}`, problems.length > 0 ? EXIT.usage : EXIT.failure);
}

/**
 * Uploads the files that the plan's schedules need. Then makes the changes one after another, each only if its
 * definition is still as the plan saw it. Returns the keys that the cluster has generated, by their definition's title.
 */
export async function carryOut(session: CliSession, plan: Plan, set = ''): Promise<ReadonlyMap<string, string>> {
  const changes = plan.changes.filter(({ action }) => action !== 'none');
  await uploadBundles(session.client, changes.flatMap(jobsToSend));
  const generatedKeys = new Map<string, string>();
  for (const [index, change] of changes.entries()) {
    const { generatedKey, nextTimes } = await makeChange(session, change, set).catch((error: unknown) => {
      const done = `${index} of ${counted(changes.length, 'change', 'changes')}`;
      session.note(`stopped at ${titleOf(change)}, after ${done}; repeat the command to go on`);
      throw explained(error, change);
    });
    if (change.action !== 'adopt') session.note(doneText(change));
    if (generatedKey !== undefined) {
      generatedKeys.set(titleOf(change), generatedKey);
      // The key is noted even with --output json, because a later failure would leave no other output.
      session.note(keyText(change, generatedKey));
    }
    const isSet = change.action === 'create' || change.action === 'update';
    if (nextTimes !== undefined && isSet) session.note(nextTimesText(change.name, nextTimes));
  }
  return generatedKeys;
}

function doneText(change: PlannedChange): string {
  const { kind, name, action, source } = change;
  const done = `${titleOf(change)} is ${action}d`;
  const startsPaused = action === 'create' && source?.definition.paused === true;
  return startsPaused ? `${done}, and is paused: synod ${kind} resume ${name}` : done;
}

function keyText({ kind, name }: PlannedChange, key: string): string {
  if (kind === 'schedule') return webhookKeyText(name, key);
  return `its webhooks are signed with this key, which is shown this once: ${key}`;
}

function jobsToSend({ action, source }: PlannedChange): JobSpec[] {
  const job = source?.definition.schedule?.job;
  return job === undefined || action === 'adopt' ? [] : [job];
}

function makeChange({ client }: CliSession, change: PlannedChange, set: string): Promise<AppliedDefinition> {
  const { kind, name, source, revision, conflict } = change;
  // Only a conflict that the plan has shown is overridden, even with --force.
  const options = { ifRevision: revision, force: conflict !== undefined };
  if (source === undefined) return client.definitions.prune({ kind, name, set }, options);
  return client.definitions.apply(source.definition, options);
}

function explained(error: unknown, change: PlannedChange): unknown {
  if (!(error instanceof SynodClientError) || error.facts.reason !== 'REVISION_MISMATCH') return error;
  return new CliError('planRefused', `somebody else has just changed ${titleOf(change)}, so it was left as it is`);
}
