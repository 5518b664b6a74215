import type { Slot } from '@synod/consensus';
import { assignmentsOf } from '@synod/jobs';
import type { CommandEnvelope, JobId, JobSpec, JobsView } from '@synod/jobs';
import { callerOf } from '../../../kernel/state/entry-failure.js';
import { loggedCommands, targetOf } from '../logged-commands.js';
import type { MergedLog } from './merged-log.js';

/** What the log says about the entries that a recovery leaves out, without applying them. */
export interface OmittedEntries {
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
  /** One line for each command, and for each entry that has none or can't be read. */
  readonly lines: readonly string[];
  /** The jobs that the entries try to assign. A job appears once for each try. */
  readonly assignedJobIds: readonly JobId[];
  /** The jobs that the entries try to assign as they submit them. */
  readonly assignedOnSubmission: readonly JobSpec[];
  /** The jobs whose attempts workers report in the entries. */
  readonly reportedJobIds: readonly JobId[];
  readonly revokedTokenIds: readonly string[];
  /** True if an entry made the cluster require access tokens. */
  readonly requiresTokens: boolean;
  /** Whether they have changed the rules of single sign-on, or revoked somebody's sessions. */
  readonly endsSessions: boolean;
  /** False if an entry is missing or damaged, or if a command can't be decoded. */
  readonly areReadable: boolean;
}

/** How many omitted commands are printed. The file that the recovery writes lists all of them. */
const MAX_PRINTED_LINES = 40;

export function readOmittedEntries(log: MergedLog, fromSlot: Slot): OmittedEntries {
  const lines: string[] = [];
  const assignedJobIds: JobId[] = [];
  const assignedOnSubmission: JobSpec[] = [];
  const reportedJobIds: JobId[] = [];
  const revokedTokenIds = new Set<string>();
  let requiresTokens = false;
  let endsSessions = false;
  let areReadable = true;
  for (let slot = fromSlot; slot <= log.lastSlot; slot += 1) {
    const entry = log.entryAt(slot);
    if (entry === undefined) {
      areReadable = false;
      lines.push(`slot ${slot}: missing or damaged`);
      continue;
    }
    if (entry.kind === 'members') lines.push(`slot ${slot}: a change of the coordinators`);
    if (entry.kind === 'noop') lines.push(`slot ${slot}: no command`);
    for (const { envelope } of loggedCommands(entry)) {
      lines.push(`slot ${slot}: ${envelope === undefined ? "a command that can't be decoded" : describe(envelope)}`);
      const body = envelope?.body;
      if (body === undefined) areReadable = false;
      else for (const { jobId } of assignmentsOf(body)) assignedJobIds.push(jobId);
      if (body?.type === 'submitJobs' && body.proposedWorker !== undefined) assignedOnSubmission.push(...body.specs);
      if (body?.type === 'reportAttempts') for (const { jobId } of body.reports) reportedJobIds.push(jobId);
      if (body?.type === 'revokeToken') revokedTokenIds.add(body.tokenId);
      if (body?.type === 'setSso' || body?.type === 'revokeSessions') endsSessions = true;
      if (body?.type === 'setAccess') requiresTokens = body.mode === 'tokens';
    }
  }
  return {
    fromSlot,
    throughSlot: log.lastSlot,
    lines,
    assignedJobIds,
    assignedOnSubmission,
    reportedJobIds,
    revokedTokenIds: [...revokedTokenIds],
    requiresTokens,
    endsSessions,
    areReadable,
  };
}

/**
 * Lists the omitted entries for the operator, followed by the access that they had withdrawn. `access` is that of the
 * state before the entries. Unless `isWhole` is set, a long list is cut.
 */
export function omittedText(omitted: OmittedEntries, access: JobsView['access'], { isWhole = false } = {}): string {
  const { fromSlot, throughSlot, lines } = omitted;
  const shown = isWhole ? lines : lines.slice(0, MAX_PRINTED_LINES);
  const text = [
    `The recovery leaves out the log from slot ${fromSlot} through slot ${throughSlot}:`,
    ...shown.map((line) => `  ${line}`),
    ...(shown.length < lines.length ? [`  and ${lines.length - shown.length} more`] : []),
  ];
  for (const tokenId of omitted.revokedTokenIds) {
    const token = access.token(tokenId);
    if (token === undefined || token.revoked) continue;
    text.push(`Token ${tokenId} (${token.name}) stays valid. Revoke it again: synod token revoke ${tokenId}`);
  }
  if (omitted.endsSessions) {
    text.push(
      'The earlier rules and sessions of single sign-on stay valid. Repeat synod sso set and synod sso revoke.',
    );
  }
  if (omitted.requiresTokens && access.mode() !== 'tokens') {
    text.push('The cluster stays open to callers without a token. Close it again: synod cluster access tokens');
  }
  return text.map((line) => `${line.replace(/\p{Cc}/gu, ' ')}\n`).join('');
}

function describe(envelope: CommandEnvelope): string {
  const target = targetOf(envelope.body);
  return `${envelope.body.type}${target === '' ? '' : ` (${target})`} from ${callerOf(envelope)}`;
}
