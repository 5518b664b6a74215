// What `set --key` and `reset --key` do, for a queue or a named limit.
import type { KeyLimits } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { MAX_RUNNING_PER_KEY_MAX } from '@synod/wire';
import type { CliSession } from '../../session/session.js';
import { unlessNone, type LimitFlags } from './limit-flags.js';
import { keyLimitsText } from './queue-text.js';
import { clientOf, keyText, nameField, type Scope } from './scope.js';

/** Refuses the flags that only a whole queue or limit has, and a concurrency limit that a key can't have. */
export function checkKeyFlags({ options }: UsageCommand, { kind }: Scope, flags: LimitFlags): void {
  const { maxRunning: most, rate: _rate, ...others } = flags;
  const flag = options.find((it) => it.attributeName() in others)?.long;
  if (flag !== undefined) {
    const message = `${flag} is a setting of the whole ${kind}: with --key, use only --max-running and --rate`;
    throw new UsageError({ code: 'invalidCombination', option: flag }, message);
  }
  if (typeof most === 'number' && (most === 0 || most > MAX_RUNNING_PER_KEY_MAX)) {
    throw new UsageError(
      { code: 'invalidValue', option: '--max-running' },
      `with --key, --max-running must be from 1 to ${MAX_RUNNING_PER_KEY_MAX}, or none for the ${kind}'s ` +
        `--max-running-per-key; to stop a key, use synod ${kind} pause`,
    );
  }
}

/** Changes the given limits of a key. Without `ifRevision`, the change depends on the revision that was just read. */
export async function setKey(
  session: CliSession,
  scope: Scope,
  limitKey: string,
  { maxRunning: most, rate, ifRevision }: LimitFlags & { readonly ifRevision?: number | undefined },
): Promise<void> {
  const client = clientOf(session, scope);
  const before = await client.getKey(scope.name, limitKey);
  const limits: KeyLimits = {
    ...before.limits,
    ...(most === undefined ? {} : { maxRunning: unlessNone(most) }),
    ...(rate === undefined ? {} : { rate: unlessNone(rate) }),
  };
  const revision = await client.setKey(scope.name, limitKey, limits, { ifRevision: ifRevision ?? before.revision });
  const text = keyLimitsText(limits);
  await session.show(
    { ...nameField(scope), limitKey, limits, revision },
    (key) => `${keyText(scope, key)} has ${text === undefined ? 'no limits of its own' : `its own limits: ${text}`}\n`,
  );
}

export async function resetKey(session: CliSession, scope: Scope, limitKey: string): Promise<void> {
  await clientOf(session, scope).resetKey(scope.name, limitKey);
  await session.show(
    { ...nameField(scope), limitKey, revision: 0 },
    (key) => `${keyText(scope, key)} is active, and has no limits of its own\n`,
  );
}
