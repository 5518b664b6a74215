import type { Worker } from '@synod/client';
import { counted } from '../text/counted.js';
import { paintState, type Paint } from './colours.js';
import { fitsCell, listCell, wrappedList } from './list-text.js';
import { resourcesText } from './resources-text.js';
import { duration, localTime } from './times.js';

/** The column in which the values of `worker show` begin. */
const VALUE_COLUMN = 13;

/** Says in a table's cell what a worker can run. Handlers are only counted, unless all of their names fit. */
export function runsCell(worker: Worker): string {
  const { handlers } = worker;
  const shown = handlers.length <= 1 || fitsCell(handlers) ? handlers : [`${handlers.length} handlers`];
  return [...kindsOf(worker), ...shown].join(',') || '-';
}

export function labelsCell(worker: Worker): string {
  return listCell(labelsOf(worker));
}

/** Lists what a worker can run besides its handlers. */
function kindsOf({ runsExec, runsHttp, podTemplates = [] }: Worker): string[] {
  const kinds = [runsExec && 'commands', runsHttp && 'requests', podTemplates.length > 0 && 'pods'];
  return kinds.filter((kind) => kind !== false);
}

function labelsOf({ labels }: Worker): string[] {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .sort();
}

/** Formats the time since the worker's last heartbeat or, for a lost worker, since it was declared lost. */
export function lastSeenText({ heardAgoMs, lostAtMs }: Worker): string {
  if (lostAtMs !== undefined) return `${duration(lostAtMs, Date.now())} ago`;
  return heardAgoMs === undefined ? '-' : `${(heardAgoMs / 1_000).toFixed(1)}s ago`;
}

/** Formats a worker for `worker show`. */
export function workerText(worker: Worker, paint: Paint): string {
  const lines: [string, string][] = [
    ['worker', worker.workerId],
    ['state', paintState(paint, worker.state)],
    ['scheduling', schedulingText(worker, paint)],
    ['busy', `${worker.activeAttempts} of ${worker.capacity}`],
    ['runs', wrappedList([...kindsOf(worker), ...worker.handlers], VALUE_COLUMN)],
    ['labels', wrappedList(labelsOf(worker), VALUE_COLUMN)],
    ['load', loadText(worker)],
    ['host', worker.host || '-'],
    ['version', worker.version || '-'],
    ['coordinator', worker.coordinatorId || '-'],
    ['registered', `${localTime(worker.registeredAtMs)}, incarnation ${worker.incarnation}`],
    ['last seen', lastSeenText(worker)],
  ];
  if (worker.podTemplates?.length) lines.push(['templates', wrappedList(worker.podTemplates, VALUE_COLUMN)]);
  for (const [name, problem] of Object.entries(worker.load?.templateProblems ?? {}))
    lines.push(['problem', `template ${name}: ${problem}`]);
  const offered = resourcesText(worker.resources);
  if (offered !== '') lines.push(['resources', offered], ['reserved', resourcesText(worker.heldResources) || '-']);
  if (worker.lostAtMs !== undefined)
    lines.push(['lost', `${localTime(worker.lostAtMs)}; ${counted(worker.movedJobs, 'job', 'jobs')} moved`]);
  return lines.map(([name, value]) => `${`${name}:`.padEnd(VALUE_COLUMN)}${value}\n`).join('');
}

function schedulingText({ scheduling, schedulingReason, evictAtMs }: Worker, paint: Paint): string {
  const parts = [paintState(paint, scheduling)];
  if (scheduling === 'draining')
    parts.push(
      evictAtMs === undefined
        ? 'running attempts may finish'
        : `running attempts are stopped at ${localTime(evictAtMs)}`,
    );
  if (schedulingReason !== '') parts.push(schedulingReason);
  return parts.join('; ');
}

function loadText({ load }: Worker): string {
  if (load === undefined) return '-';
  const free = `${Math.round(load.freeMemoryBytes / 2 ** 20)} MiB free`;
  return `${load.loadPerProcessor.toFixed(2)} per processor, ${free}, ${load.running} attempts`;
}
