import { spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { SynodClientError, type ClusterMember } from '@synod/client';
import { option, UsageError, type UsageCommand } from '@synod/config';
import { restartInTurn, restartOrder, restartBlocker } from '../../cluster-admin/rolling-restart.js';
import { CliError } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { shellWord } from '../../text/shell-word.js';

const timeoutOption = option.durationMs({ summary: '', minMs: 1_000, maxMs: 86_400_000 });
/** With a full backlog, a coordinator takes minutes to load its checkpoint, and may then need a snapshot too. */
const DEFAULT_TIMEOUT_MS = 30 * 60_000;
const POLL_INTERVAL_MS = 200;

export function addRestartCommand(cluster: UsageCommand, session: CliSession): void {
  const command = cluster
    .command('restart')
    .summary('restart the coordinators one at a time (rolling restart)')
    .description(
      'Runs your restart command on this host once for each coordinator, the leader last. Each restart waits ' +
        'until all coordinators are available and the previous one is back and has caught up. Stops at the first ' +
        'command that fails.',
    )
    .argument(
      '<command...>',
      'command that restarts one coordinator, after --; {host} and {id} are replaced by its host and id',
    )
    .option(
      '--timeout <duration>',
      'how long to wait for each coordinator (default 30m)',
      checked('--timeout', timeoutOption),
    )
    .option('--dry-run', 'print the commands without running them');
  withExamples(command, [
    [
      'synod cluster restart -- ssh {host} systemctl restart synod-coordinator',
      'the cluster keeps accepting and running jobs throughout',
    ],
  ]);
  command.action(async (words: string[], flags: { timeout?: number; dryRun?: boolean }) => {
    if (!words.some((word) => /\{(host|id)\}/.test(word)))
      throw new UsageError(
        { code: 'invalidValue' },
        'the command must contain {host} or {id}, to name the coordinator that it restarts',
      );
    const status = await session.client.clusterStatus();
    const members = restartOrder(status);
    const steps = members.map((member) => ({ id: member.id, command: filled(words, member) }));
    if (flags.dryRun === true) return session.show(steps, (all) => all.map((it) => `${lineOf(it.command)}\n`).join(''));
    if (restartBlocker(status) !== '') session.note(`waiting, as ${restartBlocker(status)}`);
    await restartInTurn(members, flags.timeout ?? DEFAULT_TIMEOUT_MS, {
      status: () => session.client.clusterStatus().catch(unlessUnanswered),
      restart: (member) => run(session, filled(words, member)),
      pause: () => pause(POLL_INTERVAL_MS),
      monotonicMs: () => performance.now(),
    });
    return session.show(steps, (all) => `restarted, and caught up: ${all.map(({ id }) => id).join(', ')}\n`);
  });
}

/**
 * Replaces `{host}` and `{id}` in the restart command. The values come from the cluster and often end up in a shell, so
 * anything but a plain name is refused.
 */
function filled(words: readonly string[], { id, address }: ClusterMember): string[] {
  const host = address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  if (![id, host].every((name) => /^[\w:][\w.:-]*$/.test(name)))
    throw new CliError('notReady', `${shellWord(id)} at ${shellWord(address)} can't be named in a command`);
  return words.map((word) => word.replaceAll('{host}', host).replaceAll('{id}', id));
}

function lineOf(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

function unlessUnanswered(error: unknown): undefined {
  if (error instanceof SynodClientError && ['unavailable', 'deadlineExceeded'].includes(error.code)) return undefined;
  throw error;
}

async function run(session: CliSession, words: readonly string[]): Promise<void> {
  const [program = '', ...args] = words;
  session.note(lineOf(words));
  // Send the command's output to stderr, because stdout is reserved for the CLI's result.
  const child = spawn(program, args, { stdio: ['inherit', 2, 2], env: { ...session.io.env } });
  const fault = await new Promise<string>((resolve) => {
    child.once('error', ({ message }) => resolve(message));
    child.once('exit', (code, signal) => resolve(code === 0 ? '' : (signal ?? `status ${String(code)}`)));
  });
  if (fault !== '') throw new CliError('childFailed', `${program} failed (${fault}): no further one is restarted`);
}
