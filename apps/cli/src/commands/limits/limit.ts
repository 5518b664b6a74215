import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { keyOption, type KeyFlags } from '../queues/key-flag.js';
import { defineKeysCommand } from '../queues/key-list.js';
import { resetKey } from '../queues/key-settings.js';
import { addPauseFlags, pause, resume, type PauseFlags } from '../queues/pauses.js';
import { addLimitSet } from './limit-set.js';
import { LIMIT_COLUMNS, limitText } from './limit-text.js';
import { revisionOption, type RevisionFlags } from './revision-flag.js';

const NAME = ['<limit>', 'name of the limit'] as const;

export function addLimitCommand(root: UsageCommand, session: CliSession): void {
  const limit = root.command('limit').summary('limit and pause the jobs of several queues together');
  addList(limit, session);
  addShow(limit, session);
  addKeys(limit, session);
  addLimitSet(limit, session);
  addPause(limit, session);
  addResume(limit, session);
  addReset(limit, session);
  addDelete(limit, session);
}

function addList(limit: UsageCommand, session: CliSession): void {
  const command = limit.command('list').summary('list the named limits');
  withExamples(command, [['synod limit list', 'show the queues and job counts of each limit']]);
  addWatchFlag(command).action((flags: WatchFlags) =>
    watching(session, flags, async () =>
      session.showList(await session.client.limits.list(), LIMIT_COLUMNS, 'no named limits'),
    ),
  );
}

function addShow(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('show')
    .summary('show a named limit')
    .argument(...NAME);
  withExamples(command, [['synod limit show customer --output json', 'print the limit as an object']]);
  addWatchFlag(command).action((name: string, flags: WatchFlags) =>
    watching(session, flags, async () => session.show(await session.client.limits.get(name), limitText)),
  );
}

function addKeys(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('keys')
    .summary("list the busiest limit keys of a limit's queues, and those with their own limits or a pause")
    .argument(...NAME);
  defineKeysCommand(command, session, 'limit');
  withExamples(command, [
    ['synod limit keys customer', 'see which customers have a backlog, in which queues, and why'],
    ['synod limit keys customer --search acme', 'find a customer'],
  ]);
}

function addPause(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('pause')
    .summary("stop starting the jobs of a limit's queues, or those of one limit key; running jobs continue")
    .argument(...NAME)
    .addOption(keyOption('pause only this limit key, in all the queues'));
  addPauseFlags(command);
  withExamples(command, [
    ['synod limit pause customer --key acme --reason unpaid', "pause one customer, while the others' jobs go on"],
    ['synod limit pause crm --for 5m', "pause all the limit's queues for five minutes"],
  ]);
  command.action((name: string, flags: PauseFlags) => pause(session, { kind: 'limit', name }, flags));
}

function addResume(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('resume')
    .summary('resume a paused limit, or one of its limit keys')
    .argument(...NAME)
    .addOption(keyOption('resume only this limit key'));
  withExamples(command, [
    ['synod limit resume customer --key acme', "end one customer's pause"],
    ['synod limit resume crm', 'pending jobs start again, except those of paused keys'],
  ]);
  command.action((name: string, flags: KeyFlags) => resume(session, { kind: 'limit', name }, flags));
}

function addReset(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('reset')
    .summary('remove the concurrency limits and rates of a named limit or of one limit key, and resume it')
    .argument(...NAME)
    .addOption(keyOption('reset only this limit key'))
    .addOption(revisionOption().conflicts('key'));
  withExamples(command, [
    ['synod limit reset customer --key acme', 'the limits for each key apply to this customer again'],
    ['synod limit reset crm', 'the limit keeps its queues, and the settings of its keys'],
  ]);
  command.action(async (name: string, { key, ...options }: KeyFlags & RevisionFlags) => {
    if (key !== undefined) return resetKey(session, { kind: 'limit', name }, key);
    const revision = await session.client.limits.reset(name, options);
    await session.show({ name, revision }, () => `limit ${name} is active, and has no concurrency limit or rate\n`);
  });
}

function addDelete(limit: UsageCommand, session: CliSession): void {
  const command = limit
    .command('delete')
    .summary('delete a named limit; its queues and their jobs are kept')
    .argument(...NAME)
    .option('--force', 'also delete the limits and pauses of its keys, so that the jobs of paused keys start')
    .addOption(revisionOption());
  withExamples(command, [['synod limit delete customer', 'refused while a key is paused or has its own limits']]);
  command.action(async (name: string, options: RevisionFlags & { readonly force?: boolean }) => {
    await session.client.limits.delete(name, options);
    await session.show({ name }, () => `limit ${name} is deleted\n`);
  });
}
