import type { Notification, TestedReceiver } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

const NONE =
  'no notifications; make one with synod submit FILE.yaml, which says: notifications: {ops: {to: [mailto:ops@example.org]}}';
const MOST_NAMED = 5;

const COLUMNS: readonly Column<Notification>[] = [
  { title: 'name', value: ({ name }) => name },
  { title: 'to', value: ({ spec }) => spec.to.join(', '), shrinks: true },
  { title: 'on', value: ({ spec }) => spec.on.join(','), shrinks: true, dispensable: 1 },
  { title: 'for', value: scopeText, shrinks: true, dispensable: 0 },
  { title: 'incidents', value: ({ incidents }) => String(incidents.length), align: 'right' },
  { title: 'unsent', value: ({ unsent }) => String(unsent.length), align: 'right' },
];

type Tested = TestedReceiver & { readonly name: string };

const TEST_COLUMNS: readonly Column<Tested>[] = [
  { title: 'name', value: ({ name }) => name },
  { title: 'to', value: ({ to }) => to, shrinks: true },
  { title: 'result', value: ({ error }) => error || 'sent' },
];

export function addNotifyCommand(root: UsageCommand, session: CliSession): void {
  const notify = root
    .command('notify')
    .summary('manage alert notifications')
    .description(
      'Notifications send alerts by email, webhook, Slack, Teams, Discord and Mattermost. Define them in a job file, ' +
        'under notifications: see docs/using/notifications.md',
    );

  const list = notify.command('list').summary('list notifications with their incidents and undelivered messages');
  withExamples(list, [['synod notify list --output json', 'include every incident and dead letter']]);
  list.action(async () => {
    const all = await session.client.notifications.list();
    await session.showList(all, COLUMNS, NONE);
    if (!session.structured)
      for (const one of all) for (const note of notesOf(one)) session.note(`${one.name}: ${note}`);
  });

  const test = notify
    .command('test')
    .summary('send a test message to each receiver')
    .argument('[name]', 'name of the notification (default: all)');
  withExamples(test, [['synod notify test ops', 'exits with 1 if a receiver rejects the message']]);
  test.action(async (given?: string) => {
    const { notifications } = session.client;
    const names = given === undefined ? (await notifications.list()).map(({ name }) => name) : [given];
    const results: Tested[] = [];
    for (const name of names) results.push(...(await notifications.test(name)).map((result) => ({ name, ...result })));
    await session.showList(results, TEST_COLUMNS, NONE);
    if (results.length === 0 || results.some(({ error }) => error !== '')) session.exitStatus = 1;
  });

  const redrive = notify
    .command('redrive')
    .summary('resend undelivered messages')
    .argument('<name>', 'name of the notification');
  withExamples(redrive, [['synod notify redrive ops', 'resend after the receiver has been fixed']]);
  redrive.action(async (name: string) => {
    const redriven = await session.client.notifications.redrive(name);
    await session.show({ name, redriven }, () => `${counted(redriven, 'message is', 'messages are')} sent again\n`);
  });

  const remove = notify
    .command('delete')
    .summary('delete a notification')
    .argument('<name>', 'name of the notification');
  withExamples(remove, [['synod notify delete ops', 'its undelivered messages are deleted too']]);
  remove.action(async (name: string) => {
    await session.client.notifications.delete(name);
    await session.show({ name }, () => `notification ${name} is deleted\n`);
  });
}

function scopeText({ spec: { queue, schedule, labels } }: Notification): string {
  const parts = [
    queue && `queue ${queue}`,
    schedule && `schedule ${schedule}`,
    ...Object.entries(labels).map((label) => label.join('=')),
  ];
  return parts.filter((part) => part !== '').join(', ') || 'all';
}

function notesOf({ name, incidents, unsent, dropped }: Notification): readonly string[] {
  const errors = new Map(unsent.filter(({ error }) => error !== '').map(({ to, error }) => [to, error]));
  const dead = unsent.filter(({ nextTryMs }) => nextTryMs === undefined).length;
  return [
    ...incidents.slice(-MOST_NAMED).map(({ subject, sinceMs }) => `${subject}, since ${localTime(sinceMs)}`),
    ...Array.from(errors, ([to, error]) => `${to}: ${error}`),
    ...(dead === 0
      ? []
      : [`${counted(dead, 'message is', 'messages are')} no longer tried: synod notify redrive ${name}`]),
    ...(dropped === 0 ? [] : [`${counted(dropped, 'message was', 'messages were')} dropped, as too many were unsent`]),
  ];
}
