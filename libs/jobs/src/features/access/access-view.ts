import type { Command } from '../../state-machine/commands.js';
import type { CommandRefusal } from '../../state-machine/replies.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import type { AuditRecord } from './audit.js';
import { checkCaller } from './check-caller.js';
import type { AccessMode, CommandCaller, TokenRecord } from './tokens.js';

/** Who may do what, and who did what. */
export interface AccessView {
  /** Undefined while it was never set. */
  mode(): AccessMode | undefined;
  token(tokenId: string): TokenRecord | undefined;
  /** Oldest first. */
  tokens(): readonly TokenRecord[];
  /** Newest first. */
  audit(matches: (record: AuditRecord) => boolean, limit: number): readonly AuditRecord[];
  /** What apply would say now of this caller's right to this command. */
  refusalOf(command: Command, caller: CommandCaller | undefined): CommandRefusal | undefined;
}

/** `state` is asked each time, as a snapshot replaces it. */
export function accessView(state: () => JobsState): AccessView {
  return {
    mode: () => state().access.mode,
    token: (tokenId) => state().access.token(tokenId),
    tokens: () => state().access.tokens(),
    audit: (matches, limit) => state().audit.find(matches, limit),
    refusalOf: (command, caller) => checkCaller(state(), command, caller),
  };
}
