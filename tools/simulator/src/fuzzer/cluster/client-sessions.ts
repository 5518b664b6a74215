import type { CommandOrigin } from '@synod/jobs';

/** How many replies a coordinator leaves unacknowledged, so that the state machine has to keep them. */
const UNACKNOWLEDGED = 4;

/** Numbers the commands of each coordinator. */
export class ClientSessions {
  private readonly sessions = new Map<string, { incarnation: number; sequence: number }>();

  next(nodeId: string): CommandOrigin {
    const session = this.sessionOf(nodeId);
    session.sequence += 1;
    return { nodeId, ...session, acknowledgedBelow: Math.max(1, session.sequence - UNACKNOWLEDGED) };
  }

  restart(nodeId: string): void {
    this.sessions.set(nodeId, { incarnation: this.sessionOf(nodeId).incarnation + 1, sequence: 0 });
  }

  /** Uses up sequence numbers, like commands that never reached the log. */
  skip(nodeId: string, count: number): void {
    this.sessionOf(nodeId).sequence += count;
  }

  private sessionOf(nodeId: string) {
    const session = this.sessions.get(nodeId) ?? { incarnation: 1, sequence: 0 };
    this.sessions.set(nodeId, session);
    return session;
  }
}
