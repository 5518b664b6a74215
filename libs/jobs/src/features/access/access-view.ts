import type { Command } from '../../state-machine/commands.js';
import type { CommandRefusal } from '../../state-machine/replies.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import type { AuditRecord } from './audit.js';
import { checkCaller } from './check-caller.js';
import type { AccessMode, CommandCaller, TokenRecord } from './tokens.js';

/** Read access to the access mode, the tokens and the audit log. */
export interface AccessView {
  /** The access mode, or undefined if it was never set. */
  mode(): AccessMode | undefined;
  token(tokenId: string): TokenRecord | undefined;
  /** All tokens, oldest first. */
  tokens(): readonly TokenRecord[];
  /** The matching audit records, newest first. */
  audit(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[];
  /** Returns the refusal that this caller would get for this command now, or undefined if the command is allowed. */
  refusalOf(command: Command, caller: CommandCaller | undefined): CommandRefusal | undefined;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function accessView(state: () => JobsState): AccessView {
  return {
    mode: () => state().access.mode,
    token: (tokenId) => state().access.token(tokenId),
    tokens: () => state().access.tokens(),
    audit: (matches, limit) => state().audit.find(matches, limit),
    refusalOf: (command, caller) => checkCaller(state(), command, caller),
  };
}
