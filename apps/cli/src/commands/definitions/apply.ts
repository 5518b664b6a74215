import { UsageError, type UsageCommand } from '@synod/config';
import { carryOut, refuseBlockedPlan } from '../../apply/carry-out.js';
import { countsText, planText } from '../../apply/plan-text.js';
import { makePlan, problemLines, shownPlan, titleOf } from '../../apply/plan.js';
import { EXIT } from '../../errors/failure.js';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';

interface DiffFlags {
  readonly set?: string;
  readonly prune?: boolean;
  readonly allowEmpty?: boolean;
}

interface ApplyFlags extends DiffFlags {
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

const PATHS = 'job files, or folders to search for .yaml, .yml and .json files; - reads standard input';
const PLANNED = { create: 'to create', update: 'to update', delete: 'to delete' };
const DONE = { create: 'created', update: 'updated', delete: 'deleted' };

export function addApplyCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('apply')
    .summary('make the cluster match the definitions in job files')
    .description(
      'Creates and updates the schedules, queues, limits, working days and notifications in job files, and prints ' +
        'what differs. Everything is checked before anything changes. A definition that was changed outside apply, or ' +
        'that belongs to another set, is not overwritten without --force. One-off jobs are never started. If the ' +
        'command is interrupted, repeat it.',
    )
    .argument('<path...>', PATHS)
    .option('--set <name>', 'record the definitions as members of this set', setName)
    .option('--prune', 'delete the members of the set that are no longer in the files')
    .option('--allow-empty', 'with --prune, accept paths without any definition, and delete the whole set')
    .option('--dry-run', 'check everything and print the changes, but make none')
    .option('--force', 'overwrite changes made outside apply, and take over definitions of other sets');
  withExamples(command, [
    ['synod apply jobs/', 'create or update everything that the folder defines'],
    ['synod apply jobs/ --set production --prune', 'also delete what was removed from the folder'],
  ]);
  command.action((paths: string[], flags: ApplyFlags) => apply(session, paths, flags));
}

export function addDiffCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('diff')
    .summary('show what synod apply would change')
    .description(
      'Compares the schedules, queues, limits, working days and notifications in job files with the cluster. ' +
        'Defaults, pauses and masked secrets are no difference, and secrets are never printed. Exits with 0 ' +
        'without a difference, with 1 if there is one, and with 2 or more after an error.',
    )
    .argument('<path...>', PATHS)
    .option('--set <name>', 'compare with this set, and also show what apply --prune would delete', setName)
    .option('--prune', 'implied by --set; accepted so that diff and apply can share their arguments')
    .option('--allow-empty', 'with --set, accept paths without any definition');
  withExamples(command, [['synod diff jobs/ --set production', 'show what differs between the folder and the set']]);
  command.action((paths: string[], flags: DiffFlags) => diff(session, paths, flags));
}

async function apply(session: CliSession, paths: readonly string[], flags: ApplyFlags): Promise<void> {
  const { set, prune = false, dryRun = false, force = false } = flags;
  requireSetToPrune(flags);
  if (flags.allowEmpty && !prune) throw needs('--allow-empty', '--prune');
  const plan = await makePlan(session, paths, { ...flags, pruneSet: prune ? set : undefined });
  const shown = shownPlan(plan);
  if (!session.structured) await session.print(planText(shown.changes, session.paint, { isForced: force }));
  refuseBlockedPlan(session, plan, force);
  const keys = dryRun ? undefined : await carryOut(session, plan, set);
  const changes = shown.changes.map((change) => ({ ...change, generatedKey: keys?.get(titleOf(change)) }));
  const counts = countsText(changes, shown.unchanged, dryRun ? PLANNED : DONE);
  await session.show({ ...shown, changes, dryRun }, () => `${counts}${dryRun ? ' (dry run)' : ''}\n`);
}

async function diff(session: CliSession, paths: readonly string[], flags: DiffFlags): Promise<void> {
  // As with diff(1), the status 1 means a difference and nothing else.
  session.failureStatus = EXIT.usage;
  requireSetToPrune(flags);
  const plan = await makePlan(session, paths, { ...flags, pruneSet: flags.set });
  const shown = shownPlan(plan);
  const { changes, unchanged } = shown;
  const counts = countsText(changes, unchanged, PLANNED);
  if (changes.length === 0 && !session.structured) session.note(`no difference: ${counts}`);
  else await session.show(shown, () => `${planText(changes, session.paint, { needsPrune: true })}${counts}\n`);
  const problems = problemLines(plan);
  for (const line of problems) session.note(line);
  if (problems.length > 0) session.exitStatus = EXIT.usage;
  else if (changes.length > 0) session.exitStatus = 1;
}

function requireSetToPrune({ prune, set }: DiffFlags): void {
  if (prune && set === undefined)
    throw needs('--prune', '--set NAME, and deletes only what was applied under that name');
}

function needs(option: string, what: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, `${option} needs ${what}`);
}

/** An empty name, as from an unset variable, would otherwise mean "no set". The cluster checks the characters. */
function setName(text: string): string {
  if (!/^\S+$/.test(text)) throw needs('--set', 'a name without spaces, such as production');
  return text;
}
