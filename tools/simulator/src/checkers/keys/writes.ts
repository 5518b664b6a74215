import { assert } from '@synod/base';
import { isEffect } from '@synod/jobs';
import type { CommandReply, WriteTry } from '@synod/jobs';
import type { LogEntry } from '../handlers/job-changes.js';

interface KnownWrite {
  hasEffect?: boolean;
  /** The handling of a try that has had an effect. */
  executionId?: string | undefined;
  /** The highest try that has fenced the earlier ones. */
  fencingTry: number;
}

/** Follows the writes that have an id from commands and replies. Unlike the state machine, it forgets none. */
export class WritesModel {
  private readonly writes = new Map<string, KnownWrite>();

  /** Throws an `InvariantViolation` if a try has had an effect that it must not have. */
  check({ commands, isResent, applied }: LogEntry): void {
    for (const [index, { write, principal }] of commands.entries()) {
      if (write?.idHash === undefined || isResent[index]) continue;
      this.follow(`${write.idHash} ${principal}`, write, applied.replies[index] as CommandReply);
    }
  }

  private follow(key: string, { tryNumber = 0, execution }: WriteTry, reply: CommandReply): void {
    const known = this.writes.get(key) ?? { fencingTry: 0 };
    this.writes.set(key, known);
    if (reply.type === 'writeFenced') {
      assert(reply.tookEffect === (known.hasEffect === true), 'a fence reports an earlier effect', () => key);
      if (!reply.tookEffect) known.fencingTry = Math.max(known.fencingTry, tryNumber);
    } else if (isEffect(reply)) {
      assert(tryNumber >= known.fencingTry, 'a fenced try has no effect', () => key);
      known.hasEffect = true;
      known.executionId ??= execution?.executionId;
      assert(known.executionId === execution?.executionId, 'only one handling of a write has an effect', () => key);
    }
  }
}
