import type { KeyMove, KeyPlacement, PlacementPolicy, PlacementSimulation, WorkerEffect } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { Option } from 'commander';
import { CAPACITY_MAX, ENUM_NAMES } from '@synod/wire';
import { checked, keyValue, withExamples, words } from '../../flags/flags.js';
import { placementOptions, type PlacementOptionFlags } from '../../job-options/job-options.js';
import { renderTable } from '../../output/table.js';
import type { CliSession } from '../../session/session.js';

const howMany = option.integer({ summary: '', min: 1, max: 1_000, unit: 'workers' });
const capacity = option.integer({ summary: '', min: 1, max: CAPACITY_MAX, unit: 'attempts' });
/** How many moved keys the table output shows. JSON output has up to 1,000. */
const SHOWN_MOVES = 10;

interface PolicyFlags extends PlacementOptionFlags {
  readonly queue?: string;
  readonly policy?: PlacementPolicy;
}

interface ShowFlags extends PolicyFlags {
  readonly workerLabel?: Record<string, string>;
  readonly handler?: string;
  readonly count?: number;
}

interface SimulateFlags extends PolicyFlags {
  readonly add?: number;
  readonly addCapacity?: number;
  readonly addLabel?: Record<string, string>;
  readonly remove?: readonly string[];
}

export function addPlacementCommand(root: UsageCommand, session: CliSession): void {
  const placement = root.command('placement').summary('inspect and simulate job placement');
  addShow(placement, session);
  addSimulate(placement, session);
}

function addShow(placement: UsageCommand, session: CliSession): void {
  const command = placement
    .command('show')
    .argument('<key>', 'placement key to look up')
    .summary('show which worker owns a key, and where a job with that key would run now')
    .option('--queue <name>', 'queue of the job (default "default")')
    .option(
      '--worker-label <key=value>',
      'consider only workers with this label; may be repeated',
      keyValue('--worker-label'),
    )
    .option('--handler <name>', 'handler that the job runs (default: a command)')
    .option(
      '--count <workers>',
      'number of workers to show from the preference list, up to 1000 (default 5)',
      checked('--count', howMany),
    );
  addPolicyFlags(command, 'placement policy to use (default consistentHash)');
  withExamples(command, [
    ['synod placement show customer-17', 'show the owner, and the fallbacks for when the owner is full or unreachable'],
    ['synod placement show customer-17 --policy boundedHash', 'show where the job would run with bounded loads'],
  ]);
  command.action(async (key: string, flags: ShowFlags) => {
    const { queue, policy, workerLabel, handler, count } = flags;
    const shown = await session.client.showPlacement({
      key,
      ...placementOptions(flags),
      ...(queue === undefined ? {} : { queue }),
      ...(policy === undefined ? {} : { placement: policy }),
      ...(workerLabel === undefined ? {} : { workerLabels: workerLabel }),
      ...(handler === undefined ? {} : { handler }),
      ...(count === undefined ? {} : { count }),
    });
    await session.show({ key, ...shown }, (printed) => shownText(session, printed));
  });
}

function addSimulate(placement: UsageCommand, session: CliSession): void {
  const command = placement
    .command('simulate')
    .summary('preview how a change of workers or policy would move keys and jobs')
    .option('--queue <name>', 'queue to simulate (default "default")')
    .option('--add <workers>', 'add this many workers, modelled on the first online worker', checked('--add', howMany))
    .option('--add-capacity <attempts>', 'capacity of each added worker', checked('--add-capacity', capacity))
    .option('--add-label <key=value>', 'label of the added workers; may be repeated', keyValue('--add-label'))
    .option('--remove <worker>', 'remove this worker; may be repeated', words);
  addPolicyFlags(command, 'place all jobs of the queue with this policy');
  withExamples(command, [
    [
      'synod placement simulate --queue mail --add 3',
      'show what three more workers would take over, and from which workers',
    ],
    ['synod placement simulate --queue mail --remove w1', 'show which workers would take over from w1'],
    [
      'synod placement simulate --queue mail --policy spread --spread-label zone',
      "show where the queue's ready jobs would run",
    ],
  ]);
  command.action(async (flags: SimulateFlags) => {
    const { queue, policy, add, addCapacity, addLabel, remove } = flags;
    const simulated = await session.client.simulatePlacement({
      ...placementOptions(flags),
      ...(queue === undefined ? {} : { queue }),
      ...(policy === undefined ? {} : { placement: policy }),
      ...(add === undefined ? {} : { add }),
      ...(addCapacity === undefined ? {} : { addCapacity }),
      ...(addLabel === undefined ? {} : { addLabels: addLabel }),
      ...(remove === undefined ? {} : { remove }),
    });
    await session.show(simulated, (shown) => simulatedText(session, shown));
  });
}

function addPolicyFlags(command: UsageCommand, what: string): void {
  command.addOption(new Option('--policy <policy>', what).choices(Object.keys(ENUM_NAMES.PlacementPolicy)));
  command
    .option(
      '--choices <count>',
      'for powerOfChoices: number of workers to sample (default 2)',
      checked('--choices', howMany),
    )
    .option(
      '--load-factor <percent>',
      'for boundedHash: maximum load of a worker, in percent of the mean',
      checked('--load-factor', howMany),
    )
    .option('--spread-label <name>', 'for spread: worker label to spread jobs over, such as zone');
}

function shownText(
  session: CliSession,
  { key, owner, chosen, preferred }: KeyPlacement & { readonly key: string },
): string {
  type Line = KeyPlacement['preferred'][number];
  const columns = [
    { title: 'worker', value: ({ workerId }: Line) => workerId, shrinks: true },
    { title: 'now', value: ({ verdict }: Line) => verdict },
    {
      title: 'busy',
      value: ({ activeAttempts, capacity: most }: Line) => `${activeAttempts}/${most}`,
      align: 'right' as const,
    },
    { title: 'weight', value: ({ weight }: Line) => weight.toFixed(2), align: 'right' as const },
  ];
  const head = [
    `key:     ${key}`,
    `owner:   ${owner ?? 'none: no worker that is online and open can run such jobs'}`,
    `now to:  ${chosen ?? 'nobody: it would wait'}`,
  ].join('\n');
  if (preferred.length === 0) return `${head}\n`;
  return `${head}\n\nin order of preference:\n${renderTable(columns, preferred, session.io.stdout, session.paint)}`;
}

function simulatedText(session: CliSession, simulated: PlacementSimulation): string {
  const { keys, movedKeys, moves, jobs, placedBefore, placedAfter, movedJobs, attemptsLeaving } = simulated;
  const { io, paint } = session;
  const lines = [
    `keys of jobs:  ${movedKeys} of ${keys} would get another owner`,
    `all keys:      ${percent(simulated.movedShare)} would move; no placement could move less than ${percent(simulated.leastShare)}`,
    `ready jobs:    ${jobs}; the next plan places ${placedBefore} as it is, ${placedAfter} with the change, ${movedJobs} of them elsewhere`,
    ...(attemptsLeaving === 0 ? [] : [`under way:     ${attemptsLeaving} on workers that leave`]),
  ];
  const columns = [
    { title: 'worker', value: ({ workerId }: WorkerEffect) => workerId, shrinks: true },
    { title: 'change', value: ({ change }: WorkerEffect) => (change === 'stays' ? '-' : change) },
    {
      title: 'busy',
      value: ({ activeAttempts, capacity: most }: WorkerEffect) => `${activeAttempts}/${most}`,
      align: 'right' as const,
    },
    {
      title: 'keys',
      value: ({ shareBefore, shareAfter }: WorkerEffect) => `${percent(shareBefore)} > ${percent(shareAfter)}`,
      align: 'right' as const,
    },
    {
      title: 'ready jobs',
      value: ({ jobsBefore, jobsAfter }: WorkerEffect) => `${jobsBefore} > ${jobsAfter}`,
      align: 'right' as const,
    },
  ];
  const table = renderTable(columns, simulated.workers, io.stdout, paint);
  return `${lines.join('\n')}\n\n${table}${movesText(moves, movedKeys)}`;
}

function movesText(moves: readonly KeyMove[], movedKeys: number): string {
  if (moves.length === 0) return '';
  const shown = moves
    .slice(0, SHOWN_MOVES)
    .map(({ key, from, to }) => `  ${key}: ${from ?? 'nobody'} > ${to ?? 'nobody'}`);
  const more = movedKeys - shown.length;
  const rest =
    more > 0 ? [`  and ${more} more: --output json has ${movedKeys > 1_000 ? 'the first 1,000' : 'all'}`] : [];
  return `\nkeys that move:\n${[...shown, ...rest].join('\n')}\n`;
}

function percent(part: number): string {
  return `${(part * 100).toFixed(1)} %`;
}
