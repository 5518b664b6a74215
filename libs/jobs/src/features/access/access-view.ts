import type { Command } from '../../model/commands/commands.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { AuditRecord } from '../../model/records/cluster/audit.js';
import type { SsoProviderRecord } from '../../model/records/cluster/sso.js';
import type { PodWorker } from '../../model/records/workers/pod.js';
import { byAge } from '../../model/tables/access-table.js';
import { checkCaller } from './check-caller.js';
import type { AccessMode, CommandCaller, TokenRecord } from '../../model/records/cluster/tokens.js';

/** Read-only queries for access control: whether tokens are required, which tokens exist, and the audit log. */
export interface AccessView {
  /** Returns the cluster's setting for whether callers need an access token, or undefined if it was never set. */
  mode(): AccessMode | undefined;
  token(tokenId: string): TokenRecord | undefined;
  /** The pod with this name, which has a credential of its own. */
  pod(name: string): PodWorker | undefined;
  /** The tokens that are not sessions, oldest first. */
  tokens(): readonly TokenRecord[];
  /** The sessions of single sign-on, oldest first, including expired and revoked ones. */
  sessions(): readonly TokenRecord[];
  /** The providers of single sign-on. A provider stays the same object until the providers are set again. */
  ssoProviders(): readonly SsoProviderRecord[];
  /** Returns up to `limit` audit records for which `matches` is true, newest first. */
  audit(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[];
  /** Returns the refusal that this caller would get for this command now, or undefined if the command is allowed. */
  refusalOf(command: Command, caller: CommandCaller | undefined): CommandRefusal | undefined;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function accessView(state: () => JobsState): AccessView {
  return {
    mode: () => state().access.mode,
    token: (tokenId) => state().access.token(tokenId),
    pod: (name) => state().workers.get(name)?.pod,
    tokens: () => state().access.tokens(),
    sessions: () => state().access.sessions().sort(byAge),
    ssoProviders: () => state().access.sso.providers,
    audit: (matches, limit) => state().audit.find(matches, limit),
    refusalOf: (command, caller) => checkCaller(state(), command, caller),
  };
}
