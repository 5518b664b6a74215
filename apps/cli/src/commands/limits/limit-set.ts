import { SynodClientError, type Limit } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples, words } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { keyOption, type KeyFlags } from '../queues/key-flag.js';
import { checkKeyFlags, setKey } from '../queues/key-settings.js';
import { addLimitFlags, changedLimits, requireSetting, type LimitFlags } from '../queues/limit-flags.js';
import { revisionOption, type RevisionFlags } from './revision-flag.js';

interface SetFlags extends LimitFlags {
  readonly queues?: readonly string[];
}

export function addLimitSet(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('set')
    .summary('create or change a named limit, or set the limits of one limit key')
    .description(
      'Changes the given settings and leaves the others unchanged. A job starts only if its queue and all of the ' +
        "queue's named limits have room. Running jobs continue, even if they exceed a new, lower limit.",
    )
    .argument('<limit>', 'name of the limit')
    .option('--queues <name,…>', 'all queues whose jobs count together; a new limit needs them', words)
    .addOption(keyOption('set --max-running and --rate for only this limit key, in all the queues together'));
  addLimitFlags(command);
  command.addOption(revisionOption('change nothing unless the limit or key is at this revision; 0 matches a new one'));
  withExamples(command, [
    [
      'synod limit set customer --queues mail,webhooks --max-running-per-key 2',
      'run two jobs at a time per customer, in both queues together',
    ],
    ['synod limit set customer --key acme --max-running 10', 'give one customer a limit of its own'],
    ['synod limit set crm --queues import,export --rate 100/1m', 'share the rate that an API allows between queues'],
  ]);
  command.action(async (name: string, { key, ifRevision, ...flags }: SetFlags & KeyFlags & RevisionFlags) => {
    requireSetting(command, flags);
    if (key === undefined) return setLimit(session, name, flags, ifRevision);
    const scope = { kind: 'limit', name } as const;
    checkKeyFlags(command, scope, flags);
    return setKey(session, scope, key, { ...flags, ifRevision });
  });
}

async function setLimit(session: CliSession, name: string, flags: SetFlags, ifRevision?: number): Promise<void> {
  const before = await findLimit(session, name);
  const queues = flags.queues ?? before?.settings.queues;
  if (queues === undefined) {
    const message = `there is no limit ${name}: to create it, name its queues with --queues`;
    throw new UsageError({ code: 'missingValue', option: '--queues' }, message);
  }
  const settings = { ...before?.settings, queues, ...changedLimits(flags) };
  const revision = await session.client.limits.set(name, settings, { ifRevision: ifRevision ?? before?.revision ?? 0 });
  await session.show({ name, revision }, () => `limit ${name} is at revision ${revision}\n`);
}

async function findLimit(session: CliSession, name: string): Promise<Limit | undefined> {
  try {
    return await session.client.limits.get(name);
  } catch (error) {
    if (error instanceof SynodClientError && error.facts.code === 'notFound') return undefined;
    throw error;
  }
}
