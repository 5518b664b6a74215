import { setImmediate as nextTurn } from 'node:timers/promises';
import { boundOf, conflictText, deletionOf, RequestRefusedError, specBytes, specBytesBound } from '@synod/contracts';
import type { GivenDefinition } from '@synod/contracts';
import { bundlesOf, definitionIdOf, definitionKey, isDeletion } from '@synod/jobs';
import type { DefinitionCommand, DefinitionId, DefinitionKind, JobsView, Judgement, SetDefinition } from '@synod/jobs';
import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireDefinitionChangeInput, WireDefinitionInput } from '@synod/wire';
import { callerOf } from '../../api/access/caller.js';
import { withKnownPayloads } from '../../api/known-payloads.js';
import { MAX_DECODED_BYTES, tooLargeToDecode } from '../../api/large-messages/decoded-size.js';
import type { OnThreadPool } from '../../kernel/thread-pool.js';
import type { NotificationWarnings } from '../notifications/index.js';
import { strandingWarningsOfPlan } from '../schedules/index.js';
import { checkMaySee, denialOf } from './definition-access.js';
import { prepareDefinition } from './definition-command.js';
import { PlanChecks } from './plan-checks.js';
import type { PlannedCommand } from './plan-checks.js';
import { ReplacedFiles } from './replaced-files.js';
import { changesSecret, lookAlike, shownDefinition, storedDefinition } from './shown-definitions.js';

/** How many definitions are handled before other work gets a turn. */
const DEFINITIONS_PER_TURN = 20;
/** The most bytes of definitions in one response. The rest of a message's 8 MiB is left for the other fields. */
const MAX_SHOWN_BYTES = 5 * 2 ** 20;
/** About how much memory a workflow takes for each byte that it is stored in, if its steps inherit many variables. */
const MEMORY_PER_STORED_BYTE = 8;

/** Named limits come before queues, so that a queue whose own limits move to a named limit is never without any. */
const CREATION_ORDER: Readonly<Record<DefinitionKind, number>> = {
  workdays: 1,
  limit: 2,
  queue: 3,
  notification: 4,
  schedule: 5,
};

export interface PlanModules {
  readonly view: JobsView;
  readonly notificationWarnings: NotificationWarnings;
  readonly onThreadPool: OnThreadPool;
  readonly wallMs: () => number;
  /** The most memory that the workflows of one plan may take, with what their steps inherit. */
  readonly maxWorkflowBytes?: number;
}

/**
 * Works out what applying the definitions and pruning `pruneSet` would do, in the order in which to do it. A definition
 * is set before those that may refer to it, and deleted after them. `view` must be up to date.
 */
export async function planDefinitions(
  { view, notificationWarnings, onThreadPool, wallMs, maxWorkflowBytes = MAX_DECODED_BYTES }: PlanModules,
  { definitions, pruneSet }: { readonly definitions: readonly GivenDefinition[]; readonly pruneSet: string },
  call: CallContext,
): Promise<WireDefinitionChangeInput[]> {
  const planned: PlannedCommand[] = [];
  let workflowBytes = 0;
  for await (const definition of inTurns(inCreationOrder(definitions), call)) {
    const { set, paused } = definition.wire;
    const { command } = await prepareDefinition(view, definition, '', call);
    planned.push({ command: comparable(view, command), set, paused });
    if (command.type !== 'setSchedule' || command.spec.job.task.kind !== 'workflow') continue;
    workflowBytes += MEMORY_PER_STORED_BYTE * specBytes(command.spec.job);
    if (workflowBytes > maxWorkflowBytes) {
      throw invalidArgument([{ field: 'request', description: tooLargeToDecode(maxWorkflowBytes) }]);
    }
  }
  for await (const id of inTurns(inCreationOrder(leftOver(view, definitions, pruneSet)).reverse(), call)) {
    planned.push({ command: deletionOf(id), set: pruneSet, paused: false });
  }

  const commands = planned.map(({ command }) => command);
  const stranding = await strandingWarningsOfPlan(view, commands, call, wallMs());
  await giveTurn(call);
  const checks = new PlanChecks(view, planned, notificationWarnings, stranding, call);
  await giveTurn(call);
  const show = shownWithin(MAX_SHOWN_BYTES);
  const replacedFiles = new ReplacedFiles(view, onThreadPool);
  const changes: WireDefinitionChangeInput[] = [];
  for await (const step of inTurns(checks.limits.inSafeOrder(checks.schedules.inSafeOrder(planned)), call)) {
    checkMaySee(view, call, step.command);
    const change = changeOf({ view, checks, show }, step, call);
    const replaced = change.action === 'update' ? replacedBundles(view, step.command) : [];
    changes.push(replaced.length === 0 ? change : { ...change, replacedFiles: await replacedFiles.of(replaced) });
  }
  return changes;
}

/** A large plan has references for payloads that are inline when their schedule is applied by itself. */
function comparable(view: JobsView, command: DefinitionCommand): DefinitionCommand {
  if (command.type !== 'setSchedule') return command;
  const known = view.schedule(command.scheduleId)?.spec.job;
  if (known === undefined) return command;
  return { ...command, spec: { ...command.spec, job: withKnownPayloads(view, command.spec.job, known) } };
}

type Show = (definition: SetDefinition, set: string) => WireDefinitionInput | undefined;

function changeOf(
  { view, checks, show }: { readonly view: JobsView; readonly checks: PlanChecks; readonly show: Show },
  step: PlannedCommand,
  call: CallContext,
): WireDefinitionChangeInput {
  const { command, set } = step;
  const id = definitionIdOf(command);
  const denial = denialOf(call, id.kind)?.message;
  const before = storedDefinition(view, id);
  const after = isDeletion(command) ? undefined : command;
  // A caller who may only read must not learn whether a guessed secret is right, so that caller's secrets are ignored.
  const isGuess = denial !== undefined && before !== undefined && after !== undefined && lookAlike(before, after);
  const { action, conflict, known, revision } = view.definitions.judge(isGuess ? before : command, set);
  // The revision of a definition that was never applied depends on its secrets, so such a caller doesn't get it either.
  const shownRevision = denial === undefined || known !== undefined ? revision : 0;
  const change = { ...id, revision: shownRevision, warnings: checks.warningsOf(step, action) };
  if (action === 'none' || action === 'adopt') return { ...change, action: denial === undefined ? action : 'none' };
  const formerSet = known?.set ?? '';
  return {
    ...change,
    action: action === 'move' ? 'update' : action,
    before: action === 'create' ? undefined : before && show(before, formerSet),
    after: after && show(after, set || formerSet),
    secretChanges: denial === undefined && updatesSecret(action, before, after),
    conflict: conflict?.cause,
    conflictMessage: conflict && conflictText(conflict),
    denial,
    problem: checks.problemOf(command, action),
    missingBundles: missingBundles(view, call, before, after),
  };
}

function updatesSecret(action: Judgement['action'], before?: SetDefinition, after?: SetDefinition): boolean {
  if (action !== 'update' || before === undefined || after === undefined) return false;
  return changesSecret(before, after) || lookAlike(before, after);
}

/** A schedule keeps the bundles that it has, and may get only those that the caller has uploaded. */
function missingBundles(view: JobsView, call: CallContext, before?: SetDefinition, after?: SetDefinition): string[] {
  const kept = bundleIdsIn(before);
  const tokenId = callerOf(call)?.tokenId ?? '';
  return [...bundleIdsIn(after)].filter((sha256) => !kept.has(sha256) && !view.bundles.isUploadedBy(sha256, tokenId));
}

function replacedBundles(view: JobsView, command: DefinitionCommand): string[] {
  const kept = bundleIdsIn(command);
  return [...bundleIdsIn(storedDefinition(view, definitionIdOf(command)))].filter((sha256) => !kept.has(sha256));
}

function bundleIdsIn(definition: DefinitionCommand | undefined): Set<string> {
  return new Set(definition?.type === 'setSchedule' ? bundlesOf(definition.spec.job).map(({ sha256 }) => sha256) : []);
}

/** Returns the definitions of a set that are not among the given ones. */
function leftOver(view: JobsView, definitions: readonly DefinitionId[], set: string): readonly DefinitionId[] {
  if (set === '') return [];
  const kept = new Set(definitions.map(definitionKey));
  return view.definitions.inSet(set).filter((id) => !kept.has(definitionKey(id)));
}

function inCreationOrder<Id extends DefinitionId>(ids: readonly Id[]): Id[] {
  return ids.toSorted((left, right) => CREATION_ORDER[left.kind] - CREATION_ORDER[right.kind]);
}

/** Returns a function that converts definitions to their API form, and returns undefined once they take `maxBytes`. */
function shownWithin(maxBytes: number): Show {
  let bytes = 0;
  return (definition, set) => {
    bytes += sizeBound(definition);
    return bytes > maxBytes ? undefined : { ...shownDefinition(definition), set };
  };
}

function sizeBound(command: DefinitionCommand): number {
  if (command.type !== 'setSchedule') return Buffer.byteLength(JSON.stringify(command));
  return specBytesBound(command.spec.job) + boundOf(command.spec.params ?? []);
}

async function* inTurns<Item>(items: readonly Item[], call: CallContext): AsyncGenerator<Item> {
  for (const [index, item] of items.entries()) {
    if (index % DEFINITIONS_PER_TURN === 0) await giveTurn(call);
    yield item;
  }
}

/** Lets other work run. Rejects if the call has ended, so that an abandoned plan doesn't slow down its own retry. */
async function giveTurn(call: CallContext): Promise<void> {
  await nextTurn();
  if (call.signal.aborted) throw new RequestRefusedError({ code: 'shuttingDown' });
}
