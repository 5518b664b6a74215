import { assert, SlidingWindow } from '@synod/base';
import type { CommandOrigin } from '../commands/commands.js';
import { CLIENT_SESSION_WINDOW, MAX_CLIENT_SESSIONS } from '../records/options.js';
import { count, text } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { storedReply } from '../commands/replies.js';
import type { StoredReply } from '../commands/replies.js';
import { compareText } from '../../collections/compare.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';

const answered = record({ sequence: count, reply: storedReply });

const sessionRow = record({
  nodeId: text,
  incarnation: count,
  /**
   * The lowest command sequence number whose reply may still be stored. The replies to all earlier commands have been
   * discarded.
   */
  forgottenBelow: count,
  lastUsedSlot: count,
  /** Stored replies, in ascending order of sequence number. */
  replies: list(answered),
});
export type SessionRow = ValueOf<typeof sessionRow>;

/**
 * The state machine's record of one coordinator process that sends commands. It stores the replies to that process's
 * recent commands, so that a resent command gets the same reply instead of being applied twice.
 */
export class ClientSession extends Row {
  forgottenBelow = 1;
  lastUsedSlot = 0;
  readonly replies = new SlidingWindow<ValueOf<typeof answered>>();

  constructor(
    readonly nodeId: string,
    readonly incarnation: number,
  ) {
    super();
  }

  toRow(): SessionRow {
    const { nodeId, incarnation, forgottenBelow, lastUsedSlot } = this;
    return { nodeId, incarnation, forgottenBelow, lastUsedSlot, replies: [...this.replies.values()] };
  }
}

export const SESSION_ROWS: RowKind<ClientSession, SessionRow> = {
  letter: 's',
  shape: sessionRow,
  valueOf: (session) => session.toRow(),
  rowsPerPage: 1,
};

/**
 * What to do with a command, given its session and sequence number: apply it, repeat the stored reply, or refuse it.
 */
export type Admission =
  | { readonly kind: 'new'; readonly store: (reply: StoredReply) => void }
  | { readonly kind: 'repeated'; readonly reply: StoredReply }
  | { readonly kind: 'evicted' };

const EVICTED: Admission = { kind: 'evicted' };

/**
 * Ensures that a command is applied only once, even if a retry put it into the log twice (pitfall P9).
 *
 * Each coordinator process has a session, and numbers its commands. The session stores each command's reply until the
 * coordinator acknowledges it, so a duplicate gets the stored reply. Commands may be applied out of order. But a
 * command that is {@link CLIENT_SESSION_WINDOW} or more numbers behind the newest is refused, because the session no
 * longer knows whether it was applied.
 */
export class ClientSessions {
  private readonly byNode = new Map<string, ClientSession>();

  constructor(private readonly rows: RowTable<ClientSession>) {}

  admit(origin: CommandOrigin, slot: number): Admission {
    const { sequence } = origin;
    const session = this.sessionOf(origin, slot);
    if (session === undefined) return EVICTED;
    this.forgetBelow(session, Math.max(origin.acknowledgedBelow, sequence - CLIENT_SESSION_WINDOW + 1));
    if (sequence < session.forgottenBelow) return EVICTED;
    const stored = session.replies.get(sequence);
    if (stored !== undefined) return { kind: 'repeated', reply: stored.reply };
    return { kind: 'new', store: (reply) => session.replies.set(sequence, { sequence, reply }) };
  }

  /**
   * Restores one coordinator's session, which holds the replies to its recent commands, from a checkpoint. Returns
   * undefined if the saved data is inconsistent: the coordinator already has a session, or a reply's sequence number is
   * duplicated or out of range.
   */
  restore(row: SessionRow): ClientSession | undefined {
    if (this.byNode.has(row.nodeId)) return undefined;
    const session = new ClientSession(row.nodeId, row.incarnation);
    session.forgottenBelow = row.forgottenBelow;
    session.lastUsedSlot = row.lastUsedSlot;
    for (const reply of row.replies) session.replies.set(reply.sequence, reply);
    this.byNode.set(row.nodeId, session);
    return session.replies.size === row.replies.length && isWithinWindow(session) ? session : undefined;
  }

  clear(): void {
    for (const session of this.byNode.values()) this.rows.remove(session);
    this.byNode.clear();
  }

  check(): void {
    assert(this.byNode.size <= MAX_CLIENT_SESSIONS, 'J8 client sessions are bounded');
    for (const session of this.byNode.values()) {
      assert(isWithinWindow(session), 'J8 stored replies are within the window', () => session.nodeId);
    }
  }

  /**
   * Finds or creates the session of the process that sent a command. Returns undefined if that process is outdated,
   * because a newer process of the same node already has a session.
   */
  private sessionOf(origin: CommandOrigin, slot: number): ClientSession | undefined {
    let session = this.byNode.get(origin.nodeId);
    if (session !== undefined && origin.incarnation < session.incarnation) return undefined;
    if (session === undefined || origin.incarnation > session.incarnation) {
      if (session !== undefined) this.evict(session);
      else if (this.byNode.size >= MAX_CLIENT_SESSIONS) this.evict(this.longestUnused());
      session = new ClientSession(origin.nodeId, origin.incarnation);
      this.byNode.set(origin.nodeId, session);
      this.rows.add(session);
    }
    session.lastUsedSlot = slot;
    this.rows.change(session);
    return session;
  }

  private forgetBelow(session: ClientSession, below: number): void {
    if (below <= session.forgottenBelow) return;
    // A session stores replies only for the `CLIENT_SESSION_WINDOW` sequence numbers that start at `forgottenBelow`.
    // The loop needn't look at higher numbers.
    const end = Math.min(below, session.forgottenBelow + CLIENT_SESSION_WINDOW);
    for (let sequence = session.forgottenBelow; sequence < end; sequence += 1) {
      session.replies.delete(sequence);
    }
    session.forgottenBelow = below;
  }

  private evict(session: ClientSession): void {
    this.rows.remove(session);
    this.byNode.delete(session.nodeId);
  }

  private longestUnused(): ClientSession {
    let oldest: ClientSession | undefined;
    for (const session of this.byNode.values()) {
      if (oldest === undefined || isLongerUnused(session, oldest)) oldest = session;
    }
    assert(oldest !== undefined, 'there is a session to evict');
    return oldest;
  }
}

function isLongerUnused(left: ClientSession, right: ClientSession): boolean {
  if (left.lastUsedSlot !== right.lastUsedSlot) return left.lastUsedSlot < right.lastUsedSlot;
  return compareText(left.nodeId, right.nodeId) < 0;
}

function isWithinWindow({ replies, forgottenBelow }: ClientSession): boolean {
  for (const { sequence } of replies.values()) {
    if (sequence < forgottenBelow || sequence >= forgottenBelow + CLIENT_SESSION_WINDOW) return false;
  }
  return true;
}
