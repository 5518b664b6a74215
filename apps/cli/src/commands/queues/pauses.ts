// What `pause` and `resume` do, for a queue, a named limit or one of their keys.
import type { PauseOptions } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { anyDelay } from '@synod/job-file';
import { checked } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import type { KeyFlags } from './key-flag.js';
import { stateOf, type State } from './queue-text.js';
import { clientOf, keyText, nameField, scopeText, type Scope } from './scope.js';

export interface PauseFlags extends KeyFlags {
  readonly reason?: string;
  readonly for?: number;
}

export function addPauseFlags(command: UsageCommand): void {
  command
    .option(
      '--for <duration>',
      'end this pause after so long; a manual or longer pause stays',
      checked('--for', anyDelay),
    )
    .option('--reason <text>', 'reason to record');
}

export function pause(session: CliSession, scope: Scope, { key, reason = '', for: forMs }: PauseFlags): Promise<void> {
  const options = { reason, ...(forMs !== undefined && { forMs }) };
  return key === undefined ? pauseWhole(session, scope, options) : pauseKey(session, scope, key, options);
}

/** Reads the state after a timed pause, because a manual or longer pause may outlast this one. */
async function pauseWhole(session: CliSession, scope: Scope, options: PauseOptions): Promise<void> {
  await clientOf(session, scope).pause(scope.name, options);
  const state = options.forMs === undefined ? { paused: true, pausedUntilMs: undefined } : await read(session, scope);
  const shown = { ...nameField(scope), paused: state.paused, pausedUntilMs: state.pausedUntilMs };
  await session.show(shown, () => `${scopeText(scope)} is ${stateOf(state)}\n`);
}

async function read({ client }: CliSession, { kind, name }: Scope): Promise<State> {
  if (kind === 'limit') return client.limits.get(name);
  // A queue without jobs and settings is unknown once its pause has ended.
  return (
    (await client.queues.list()).find(({ queue }) => queue === name) ?? { paused: false, pausedUntilMs: undefined }
  );
}

async function pauseKey(session: CliSession, scope: Scope, limitKey: string, options: PauseOptions): Promise<void> {
  const client = clientOf(session, scope);
  await client.pauseKey(scope.name, limitKey, options);
  const { paused, pausedUntilMs } = await client.getKey(scope.name, limitKey);
  await session.show(
    { ...nameField(scope), limitKey, paused, pausedUntilMs },
    (key) => `${keyText(scope, key)} is ${stateOf(key)}\n`,
  );
}

/** Reads the state afterwards, because a named limit may keep a queue or its key paused. */
export async function resume(session: CliSession, scope: Scope, { key: limitKey }: KeyFlags): Promise<void> {
  const client = clientOf(session, scope);
  const shown = { ...nameField(scope), paused: false };
  if (limitKey === undefined) {
    await client.resume(scope.name);
    const { pausedByLimit } = await read(session, scope);
    await session.show(shown, () => `${scopeText(scope)} is ${resumedText(pausedByLimit)}\n`);
  } else {
    await client.resumeKey(scope.name, limitKey);
    const { blockedBy, blockingLimit } = await client.getKey(scope.name, limitKey);
    const pausedByLimit = blockedBy === 'keyPaused' ? blockingLimit : undefined;
    await session.show({ ...shown, limitKey }, (key) => `${keyText(scope, key)} is ${resumedText(pausedByLimit)}\n`);
  }
}

function resumedText(pausedByLimit: string | undefined): string {
  return pausedByLimit === undefined ? 'active' : `resumed, but still paused by limit ${pausedByLimit}`;
}
