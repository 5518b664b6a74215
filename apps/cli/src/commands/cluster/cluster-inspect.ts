import { formatBytes } from '@synod/base';
import { option } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { runCoordinatorTool } from '../../cluster-admin/coordinator-process.js';
import { checked, withExamples } from '../../flags/flags.js';
import { toYaml } from '../../output/json.js';
import { renderTable } from '../../output/table.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

/** What the coordinator's `inspect-log` tool prints. That tool documents the fields. */
interface InspectedLog {
  readonly clusterId: string;
  readonly coordinatorId: string;
  readonly firstSlot: number;
  readonly lastSlot: number;
  readonly chosenThroughSlot: number;
  readonly entries: readonly InspectedEntry[];
}

interface InspectedEntry {
  readonly slot: number;
  readonly kind: 'commands' | 'noop' | 'members' | 'missing' | 'damaged';
  readonly commandCount: number;
  readonly commands: readonly InspectedCommand[];
  readonly members?: readonly string[];
}

interface InspectedCommand {
  readonly type: string;
  readonly sizeBytes: number;
  readonly target: string;
  readonly caller?: string;
  readonly timeMs?: number;
  readonly body?: unknown;
}

/** One line of the overview: a command, or a remark about an entry. */
type Row = { readonly slot: number; readonly type: string } & Partial<InspectedCommand>;

const SLOT = option.integer({ summary: 'Slot', unit: 'slot', min: 1, max: Number.MAX_SAFE_INTEGER });

const COLUMNS: readonly Column<Row>[] = [
  { title: 'slot', value: ({ slot }) => String(slot), align: 'right' },
  { title: 'time', value: ({ timeMs }) => (timeMs === undefined ? '-' : localTime(timeMs)), dispensable: 1 },
  { title: 'command', value: ({ type }) => type },
  { title: 'target', value: ({ target }) => target || '-', shrinks: true },
  { title: 'caller', value: ({ caller }) => caller ?? '-', shrinks: true },
];

/** Adds `cluster inspect`. `appsDir` is the directory that holds the coordinator's bundle. */
export function addInspectCommand(cluster: UsageCommand, session: CliSession, appsDir: string): void {
  const command = cluster
    .command('inspect')
    .summary('show the log of a stopped coordinator')
    .description(
      'Reads the replicated log in the data directory of a stopped coordinator, and changes nothing there. Lists the ' +
        'latest entries, or shows the commands of one entry. Secrets are masked, and long values are cut. The log is ' +
        'copied to the temporary directory (TMPDIR) while it is read.',
    )
    .requiredOption('--data <dir>', 'data directory of the coordinator')
    .option('--slot <slot>', 'show the commands of the entry in this slot', checked('--slot', SLOT));
  withExamples(command, [
    ['synod cluster inspect --data /var/lib/synod', 'list the latest entries'],
    ['synod cluster inspect --data /var/lib/synod --slot 4711', 'show the entry that stopped the coordinator'],
  ]);
  command.action(async ({ data, slot }: { readonly data: string; readonly slot?: number }) => {
    const args = ['--data', data, ...(slot === undefined ? [] : ['--slot', String(slot)])];
    const log = (await runCoordinatorTool(session.io, appsDir, 'inspect-log', args)) as InspectedLog;
    await session.show(log, (shown) => {
      if (shown.entries.length === 0) return headText(shown);
      const entries =
        slot === undefined
          ? renderTable(COLUMNS, shown.entries.flatMap(rowsOf), session.io.stdout, session.paint)
          : shown.entries.map(entryText).join('');
      return `${headText(shown)}\n${entries}`;
    });
  });
}

function headText({ clusterId, coordinatorId, firstSlot, lastSlot, chosenThroughSlot }: InspectedLog): string {
  const extent =
    firstSlot > lastSlot
      ? `empty after slot ${lastSlot}`
      : `slots ${firstSlot} to ${lastSlot}, known to be chosen through ${chosenThroughSlot}`;
  return `cluster:     ${clusterId}\ncoordinator: ${coordinatorId}\nlog:         ${extent}\n`;
}

function rowsOf(entry: InspectedEntry): readonly Row[] {
  const { slot, commands, commandCount } = entry;
  if (commands.length === 0) return [{ slot, type: `(${contentText(entry)})` }];
  const more = commandCount > commands.length ? [{ slot, type: `(${commandCount - commands.length} more)` }] : [];
  return [...commands.map((command) => ({ slot, ...command })), ...more];
}

function contentText({ kind, commandCount, members = [] }: InspectedEntry): string {
  if (kind === 'members') return `the coordinators become ${members.join(', ')}`;
  return kind === 'missing' || kind === 'damaged' ? kind : counted(commandCount, 'command', 'commands');
}

function entryText(entry: InspectedEntry): string {
  const commands = entry.commands.map(({ type, target, sizeBytes, caller, timeMs, body }, index) => {
    const title = `command ${index + 1} of ${entry.commandCount}: ${type}${target === '' ? '' : ` (${target})`}`;
    const origin = caller === undefined ? '' : `, at ${localTime(timeMs)}, from ${caller}`;
    const fields = body === undefined ? '' : toYaml(body).replace(/^(?=.)/gm, '  ');
    return `\n${title}\n${formatBytes(sizeBytes)}${origin}\n${fields}`;
  });
  return `slot ${entry.slot}: ${contentText(entry)}\n${commands.join('')}`;
}
