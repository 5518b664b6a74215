import type { AccessMode, AccessReport, RefusedCaller } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { renderTable, type Column } from '../../output/table.js';
import { shortLocalTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';

const COLUMNS: readonly Column<RefusedCaller>[] = [
  { title: 'last', value: ({ lastAtMs }) => shortLocalTime(lastAtMs) },
  { title: 'who', value: ({ principal }) => principal || '-', shrinks: true },
  { title: 'from', value: ({ address }) => address || '-' },
  { title: 'why', value: ({ reason }) => reason },
  { title: 'call', value: ({ method }) => method },
  { title: 'calls', value: ({ calls }) => String(calls), align: 'right', dispensable: 1 },
  { title: 'at', value: ({ coordinatorId }) => coordinatorId, dispensable: 0 },
];

export function addAccessCommand(cluster: UsageCommand, session: CliSession): void {
  const access = cluster.command('access').summary('control whether the cluster requires access tokens');
  const report = access
    .command('report')
    .summary('list callers that were denied, or would be with tokens required, since the coordinators started');
  withExamples(report, [['synod cluster access report', 'see who still needs a token before you require tokens']]);
  report.action(async () => session.show(await session.client.access.report(), (shown) => reportText(session, shown)));

  const tokens = access
    .command('tokens')
    .summary('require access tokens')
    .description(
      'Requires access tokens from now on, without downtime. If there is no admin token, creates and prints one.',
    );
  withExamples(tokens, [['synod cluster access tokens --output json', 'print an object with access and adminToken']]);
  tokens.action(() => set(session, 'tokens'));

  const open = access.command('open').summary('stop requiring tokens: anyone who can connect has full access');
  withExamples(open, [['synod cluster access open', 'open the cluster; existing tokens are kept']]);
  open.action(() => set(session, 'open'));
}

async function set(session: CliSession, access: AccessMode): Promise<void> {
  const { adminToken } = await session.client.access.set(access);
  const outcome = access === 'open' ? 'the cluster is open' : 'the cluster needs tokens';
  await session.show({ access, adminToken }, () => `${adminToken || outcome}\n`);
  if (adminToken !== '' && !session.structured)
    session.note(`${outcome}; this admin token is shown only once: save it with synod login`);
}

function reportText(session: CliSession, { access, refused, obstacles, unreachable }: AccessReport): string {
  const who = refused.length === 0 ? 'nobody' : 'these';
  const lines = [
    ...obstacles.map((obstacle) => `Tokens can't be demanded yet: ${obstacle}.`),
    ...unreachable.map((id) => `${id} gave no answer: its callers are missing.`),
    access === 'open'
      ? `The cluster is open. With tokens it would have refused ${who}.`
      : `The cluster needs tokens. It has refused ${who}.`,
  ];
  return `${lines.join('\n')}\n${refused.length === 0 ? '' : renderTable(COLUMNS, refused, session.io.stdout, session.paint)}`;
}
