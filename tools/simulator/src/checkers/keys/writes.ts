import { isEffect } from '@synod/jobs';
import type { CommandReply, WriteTry } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { ObservedCommand } from '../observed-entry.js';

interface KnownWrite {
  hasEffect?: boolean;
  /** The handling of a try that has had an effect. */
  executionId?: string | undefined;
  /** The highest try that has fenced the earlier ones. */
  fencingTry: number;
}

/** Follows the writes that have an id from commands and replies. Unlike the state machine, it forgets none. */
export class WriteIdentityChecker implements LogChecker {
  private readonly writes = new Map<string, KnownWrite>();

  learnCommand({ write, principal, reply }: ObservedCommand): void {
    if (write?.idHash !== undefined) this.follow(`${write.idHash} ${principal}`, write, reply);
  }

  private follow(key: string, { tryNumber = 0, execution }: WriteTry, reply: CommandReply): void {
    const known = this.writes.get(key) ?? { fencingTry: 0 };
    this.writes.set(key, known);
    if (reply.type === 'writeFenced') {
      expectThat(reply.tookEffect === (known.hasEffect === true), 'a fence reports an earlier effect', () => key);
      if (!reply.tookEffect) known.fencingTry = Math.max(known.fencingTry, tryNumber);
    } else if (isEffect(reply)) {
      expectThat(tryNumber >= known.fencingTry, 'a fenced try has no effect', () => key);
      known.hasEffect = true;
      known.executionId ??= execution?.executionId;
      expectThat(known.executionId === execution?.executionId, 'only one handling of a write has an effect', () => key);
    }
  }
}
