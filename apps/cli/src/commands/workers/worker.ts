import type { Worker } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { RECENT_LOSS_MS } from '@synod/wire';
import { withExamples } from '../../flags/flags.js';
import { paintState } from '../../output/colours.js';
import { labelsCell, lastSeenText, runsCell, workerText } from '../../output/worker-text.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching, type WatchFlags } from '../../waiting/watch.js';
import { addSchedulingCommands } from './worker-scheduling.js';

export function addWorkerCommand(root: UsageCommand, session: CliSession): void {
  const worker = root.command('worker').summary('inspect, drain and cordon workers');
  addShow(worker, session);
  addSchedulingCommands(worker, session);
  const command = worker
    .command('list')
    .summary('list the workers')
    .description(
      'Lists online workers and workers that were lost in the last day. With --output json, lists only online ' +
        'workers. The table shortens long lists of handlers and labels, which synod worker show prints in full.',
    )
    .option('--all', 'include workers that were lost earlier or have left');
  withExamples(command, [['synod worker list --all', 'list current and former workers']]);
  addWatchFlag(command).action(async (flags: WatchFlags & { readonly all?: boolean }) =>
    watching(session, flags, async () => {
      const all = await session.client.workers({ includeGone: flags.all === true || !session.structured });
      const workers = flags.all === true ? all : all.filter(isShown);
      const whenEmpty = 'no workers; start one with synod-worker-agent, or a whole cluster with synod dev';
      const isClosed = workers.some(({ schedulingReason }) => schedulingReason !== '');
      await session.showList(workers, [...columns(session), ...(isClosed ? [REASON] : [])], whenEmpty);
    }),
  );
}

/**
 * Whether `worker list` shows this worker in its table by default: the worker is online or was lost recently. (With
 * JSON or YAML output, lost workers appear only with `--all`.)
 */
function isShown({ state, lostAtMs = 0 }: Worker): boolean {
  return state === 'online' || (state === 'lost' && Date.now() - lostAtMs < RECENT_LOSS_MS);
}

function addShow(worker: UsageCommand, session: CliSession): void {
  const command = worker.command('show').summary('show one worker').argument('<id>', 'id of the worker');
  withExamples(command, [
    ['synod worker show w1 --output json', 'print an object with workerId, state, scheduling, load, …'],
  ]);
  addWatchFlag(command).action(async (workerId: string, flags: WatchFlags) =>
    watching(session, flags, async () => {
      const found = await session.client.worker(workerId);
      await session.show(found, (worker) => workerText(worker, session.paint));
    }),
  );
}

/** The column with the reason for a drain or cordon. It is shown only if at least one worker has a reason. */
const REASON = { title: 'reason', value: ({ schedulingReason }: Worker) => schedulingReason || '-', shrinks: true };

function columns(session: CliSession) {
  const { paint } = session;
  return [
    { title: 'worker', value: (worker: Worker) => worker.workerId, shrinks: true },
    { title: 'state', value: (worker: Worker) => paintState(paint, stateOf(worker)) },
    {
      title: 'busy',
      value: (worker: Worker) => `${worker.activeAttempts}/${worker.capacity}`,
      align: 'right' as const,
    },
    { title: 'runs', value: runsCell, shrinks: true, dispensable: 4 },
    { title: 'labels', value: labelsCell, shrinks: true, dispensable: 3 },
    { title: 'coordinator', value: (worker: Worker) => worker.coordinatorId, dispensable: 1 },
    { title: 'last seen', value: (worker: Worker) => lastSeenText(worker), align: 'right' as const, dispensable: 5 },
    { title: 'host', value: (worker: Worker) => worker.host, shrinks: true, dispensable: 2 },
  ];
}

/** The state to display. For an online worker, `draining` or `cordoned` takes precedence over `online`. */
function stateOf({ state, scheduling }: Worker): string {
  return state === 'online' && scheduling !== 'active' ? scheduling : state;
}
