import type { WorkerRecord } from '@synod/jobs';
import { RECENT_LOSS_MS, type WireMemberInput } from '@synod/wire';
import { DESCRIPTORS_COMPONENT, DESCRIPTORS_REMEDY } from '../../kernel/components/descriptor-watch.js';

/** The facts that the health summary is built from. */
export interface ClusterCondition {
  readonly members: readonly WireMemberInput[];
  /** The id of the current leader. Empty if there is no leader. */
  readonly leaderId: string;
  readonly workers: readonly SummaryWorker[];
  /** True if the cluster is paused after a restore from a backup, and waits for an operator to resume it. */
  readonly isHeld: boolean;
  /** True if the cluster is held after a recovery that left out log entries, and not after a restore. */
  readonly isRecovered?: boolean;
  /** The limits that the unfinished jobs or the keys are near, and the queues that have lost idempotency keys. */
  readonly backlogProblems: readonly string[];
  /** Says so if cluster time is far from the members' clocks. */
  readonly timeProblems?: readonly string[];
  /** The coordinators that can't use the value store, and a budget that is nearly used up. */
  readonly valueProblems?: readonly string[];
  readonly backupFailed: boolean;
  readonly nowMs: number;
}

export interface HealthAlert {
  readonly source: 'coordinators' | 'workers' | 'backlog' | 'backups' | 'restore' | 'time' | 'values';
  readonly message: string;
  readonly workerId?: string;
}

type SummaryWorker = Pick<
  WorkerRecord,
  'workerId' | 'state' | 'lostAtMs' | 'movedJobs' | 'closedByItself' | 'schedulingReason'
>;

/** The most workers that the summary names for each kind of problem. */
const MAX_NAMED_WORKERS = 3;

/**
 * Summarizes the cluster's health in one line, listing the problems worst first. If there are none, the line starts
 * with "all well:", which the web console relies on.
 */
export function healthSummary(condition: ClusterCondition): string {
  const { members } = condition;
  const alerts = healthAlerts(condition);
  return alerts.length > 0
    ? alerts.map(({ message }) => message).join('; ')
    : `all well: ${faultToleranceText(votesOf(members), members)}; ${workersText(condition)}`;
}

/** Lists the cluster's problems, worst first. */
export function healthAlerts(condition: ClusterCondition): HealthAlert[] {
  const { members, leaderId, isHeld, backupFailed } = condition;
  const outdated = members.map(({ problem = '' }) => OUTDATED[problem]).find((text) => text !== undefined);
  if (outdated !== undefined) return [{ source: 'coordinators', message: outdated }];
  const votes = votesOf(members);
  if (leaderId === '') return [{ source: 'coordinators', message: `no leader: ${whyNoLeader(votes)}` }];
  const alerts: HealthAlert[] = [];
  for (const message of condition.timeProblems ?? []) alerts.push({ source: 'time', message });
  const problems = memberProblems(votes);
  if (problems.length > 0) alerts.push({ source: 'coordinators', message: problems.join('; ') });
  for (const message of degradedTexts(members)) alerts.push({ source: 'coordinators', message });
  for (const message of condition.backlogProblems) alerts.push({ source: 'backlog', message });
  for (const message of condition.valueProblems ?? []) alerts.push({ source: 'values', message });
  if (isHeld) {
    alerts.push({
      source: 'restore',
      message: `${condition.isRecovered ? 'recovered' : 'restored from a backup'}, and starts nothing: synod cluster release lets it go on`,
    });
  }
  alerts.push(...workerAlerts(condition));
  if (backupFailed) alerts.push({ source: 'backups', message: 'the last backup failed' });
  return alerts;
}

/**
 * The health messages for a cluster that is running on outdated data. The coordinators notice this when a worker has
 * seen a newer state of the cluster than they have. Such a message is shown instead of the normal health summary, even
 * if all members are healthy.
 */
const OUTDATED: Readonly<Record<string, string>> = {
  oldCopies:
    'these coordinators run on older copies of their disks: a worker has served a later state of this cluster. ' +
    'Stop them, and start them with the newest disks; if those are lost, back this cluster up and restore the backup',
  leftBehind:
    'this cluster may have been left behind: a worker has served a cluster that was restored or recovered later. ' +
    'If that cluster was created from this one, stop these coordinators; if not, start the worker that their logs name with an empty data directory',
};

interface Votes {
  readonly voters: readonly WireMemberInput[];
  readonly unreachable: readonly string[];
  /** Voters that are reachable but can't write, because their disks are full. */
  readonly full: readonly string[];
  readonly quorum: number;
  /** How many more voters may fail without losing the quorum. Negative if the quorum is already lost. */
  readonly spare: number;
}

function votesOf(members: readonly WireMemberInput[]): Votes {
  const voters = members.filter(({ learner }) => learner !== true);
  const unreachable = idsOf(voters.filter(({ role }) => role === undefined));
  const full = idsOf(voters.filter(({ problem }) => problem === 'diskFull'));
  const quorum = Math.floor(voters.length / 2) + 1;
  return { voters, unreachable, full, quorum, spare: voters.length - unreachable.length - full.length - quorum };
}

/**
 * True if so many voting members have full disks that the rest can't form a quorum. The leader then can't commit
 * anything.
 */
export function lacksRoom(members: readonly WireMemberInput[]): boolean {
  const { full, spare } = votesOf(members);
  return full.length > 0 && spare < 0;
}

function whyNoLeader({ voters, unreachable, quorum, spare }: Votes): string {
  const needed = spare < 0 ? `, and ${quorum} of ${voters.length} coordinators are needed` : '';
  const missing = unreachable.length === 0 ? [] : [`${unreachable.join(', ')} can't be reached${needed}`];
  return [...missing, ...problemTexts(voters)].join('; ') || 'an election takes a second or two, check again';
}

function memberProblems({ voters, unreachable, full, spare }: Votes): string[] {
  const problems = [
    ...(unreachable.length === 0 ? [] : [`${unreachable.join(', ')} can't be reached`]),
    ...problemTexts(voters),
  ];
  if (unreachable.length + full.length === 0) return problems;
  return [...problems, spare > 0 ? `${spare} more may fail` : 'no other coordinator may fail'];
}

/** The singular and plural message for each member problem. `%` stands for the member ids. */
const PROBLEMS: Readonly<Record<string, readonly [string, string]>> = {
  diskFull: ['disk of % is full', 'disks of % are full'],
  diskLow: ['disk of % is nearly full', 'disks of % are nearly full'],
  disk: ['disk of % is slow', 'disks of % are slow'],
  clock: ['clock of % is off', 'clocks of % are off'],
  eventLoop: ['% is overloaded or was paused', '% are overloaded or were paused'],
  damagedRecords: ['% is repairing damaged records', '% are repairing damaged records'],
  starting: ['% is starting', '% are starting'],
  stopped: ['% has stopped', '% have stopped'],
  stateLost: ['% has no usable checkpoint', '% have no usable checkpoint'],
  needsSnapshot: ['% is catching up', '% are catching up'],
  installingSnapshot: ['% is catching up', '% are catching up'],
  featureLevel: [
    '% waits for the leader to raise the feature level',
    '% wait for the leader to raise the feature level',
  ],
  historyGap: ['% is fetching records of finished jobs', '% are fetching records of finished jobs'],
  outputGap: ['% is fetching copies of job output', '% are fetching copies of job output'],
  certificateExpired: ['certificate of % has expired', 'certificates of % have expired'],
  certificate: ['certificate of % expires soon', 'certificates of % expire soon'],
};

function problemTexts(members: readonly WireMemberInput[]): string[] {
  return Object.entries(PROBLEMS).flatMap(([name, [singular, plural]]) => {
    const ids = idsOf(members.filter((member) => problemOf(member) === name));
    return ids.length === 0 ? [] : [(ids.length === 1 ? singular : plural).replace('%', ids.join(', '))];
  });
}

/** Returns one text for each component that is degraded on any member, which names those members. */
function degradedTexts(members: readonly WireMemberInput[]): string[] {
  const namesOf = ({ degraded }: WireMemberInput) => (degraded ?? []).map(({ component = '' }) => component);
  return [...new Set(members.flatMap(namesOf))].sort().map((name) => {
    const ids = idsOf(members.filter((member) => namesOf(member).includes(name)));
    if (name === DESCRIPTORS_COMPONENT) return `too few file descriptors on ${ids.join(', ')}: ${DESCRIPTORS_REMEDY}`;
    return `component ${name} of ${ids.join(', ')} is degraded`;
  });
}

function problemOf({ problem, diskState }: WireMemberInput): string | undefined {
  return problem === 'disk' && diskState === 'DISK_STATE_LOW' ? 'diskLow' : problem;
}

function workerAlerts({ workers, nowMs }: ClusterCondition): HealthAlert[] {
  const lost = workers
    .filter(({ lostAtMs }) => lostAtMs !== undefined && nowMs - lostAtMs < RECENT_LOSS_MS)
    .sort((left, right) => (right.lostAtMs ?? 0) - (left.lostAtMs ?? 0));
  const closed = workers.filter(({ state, closedByItself }) => state === 'online' && closedByItself);
  const noWorker: HealthAlert = { source: 'workers', message: 'no worker is online: jobs wait until one is started' };
  return [
    ...(workers.some(({ state }) => state === 'online') ? [] : [noWorker]),
    ...named(lost, (worker) => lossText(worker, nowMs), 'lost'),
    ...named(closed, ({ workerId, schedulingReason }) => `${workerId} takes no work: ${schedulingReason}`, 'closed'),
  ];
}

function named(workers: readonly SummaryWorker[], text: (worker: SummaryWorker) => string, are: string): HealthAlert[] {
  const alerts = workers
    .slice(0, MAX_NAMED_WORKERS)
    .map((worker): HealthAlert => ({ source: 'workers', message: text(worker), workerId: worker.workerId }));
  const more = workers.length - MAX_NAMED_WORKERS;
  return more > 0 ? [...alerts, { source: 'workers', message: `${more} more ${are}` }] : alerts;
}

function lossText({ workerId, lostAtMs = 0, movedJobs }: SummaryWorker, nowMs: number): string {
  const moved = movedJobs === 0 ? '' : `, ${movedJobs} job${movedJobs === 1 ? '' : 's'} moved`;
  return `${workerId} lost ${roughly(nowMs - lostAtMs)} ago${moved}`;
}

/** Formats a duration in a single unit: `40 s`, `3 min` or `5 h`. */
function roughly(durationMs: number): string {
  const seconds = Math.max(0, Math.round(durationMs / 1_000));
  if (seconds < 60) return `${seconds} s`;
  return seconds < 3_600 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3_600)} h`;
}

function faultToleranceText({ voters, spare }: Votes, members: readonly WireMemberInput[]): string {
  const joining = idsOf(members.filter(({ learner }) => learner === true));
  if (voters.length > 1) {
    return `${voters.length} coordinators, and ${spare === 0 ? 'none may fail until another one joins' : `${spare} of them may fail`}`;
  }
  if (joining.length > 0) return `one coordinator, and ${joining.join(', ')} gets its vote when a third one has joined`;
  return 'one coordinator, and nothing is decided while it is down';
}

function workersText({ workers }: ClusterCondition): string {
  const online = workers.filter(({ state }) => state === 'online').length;
  return `${online} worker${online === 1 ? '' : 's'}`;
}

function idsOf(members: readonly WireMemberInput[]): string[] {
  return members.map(({ id = '' }) => id);
}
