import { formatBytes } from '@synod/base';
import type { ClusterMember, DegradedComponent } from '@synod/client';
import { localTime } from './times.js';

const RENEW = 'put a new one in its place (synod tls issue), it is used within seconds';

/** Advice for the operator, by the problem code that a member reports. */
const ADVICE: Readonly<Record<string, string>> = {
  unreachable: "can't be reached: start it, or look at its host; if it is gone for good, replace it",
  starting: 'is starting; wait',
  disk: 'its disk is slow or nearly full, so it leads only if no healthier member can: see the disk column',
  diskFull: 'its disk is full, so it takes no part: free or add space where its data lies; it goes on by itself',
  eventLoop: 'its process does not get to run in time: is its host overloaded, or was it paused?',
  clock: 'its clock is off, or has jumped by more than a day: look at NTP on its host',
  stateLost:
    'has no usable checkpoint, and reaches no member that has the state: start such a member; if there is none, see its log, and docs/operating/disaster.md',
  needsSnapshot: 'fell behind what the others have in their logs and fetches their state; it comes back by itself',
  installingSnapshot: 'puts the state that it fetched in place; it comes back by itself',
  damagedRecords: 'found damaged records in its log and fetches them from the others: look at its disk',
  featureLevel:
    'serves once the leader has raised the feature level; if this lasts, start the missing members, or upgrade the leader',
  outputGap: 'fetches copies of job output that it missed; wait for that before you replace another member',
  historyGap: 'fetches records of finished jobs that it missed; until then it asks the others for them',
  oldCopies: 'runs on an older copy of its disk: start it with the newest',
  leftBehind: 'may have been left behind by a recovery: see its log, and docs/operating/disaster.md',
  certificate: `its certificate ends soon: ${RENEW}`,
  certificateExpired: `its certificate has expired, so new connections to it fail: ${RENEW}`,
  stopped: 'has stopped and is about to end: see its log',
};

/** Returns the lines of advice to print below the status table. A healthy member without warnings has none. */
export function adviceFor(member: ClusterMember): string[] {
  const lines: string[] = [];
  const { snapshot, problem, certificateExpiresAtMs } = member;
  const advice = ADVICE[problem];
  if (advice !== undefined) lines.push(advice);
  if (problem.startsWith('certificate')) lines.push(`end of the certificate: ${localTime(certificateExpiresAtMs)}`);
  if (snapshot !== undefined) lines.push(snapshotText(snapshot));
  lines.push(...(member.degraded ?? []).map(degradedText), ...(member.warnings ?? []));
  if (member.lostJobRecords)
    lines.push(`its history has lost the records of finished jobs: about ${member.lostJobRecords}`);
  return lines;
}

/** Lists each member's keys for named secrets, if the reachable members' key files differ. */
export function differingKeysAdvice(members: readonly ClusterMember[]): string[] {
  const files = members
    .filter(({ role }) => role !== 'unreachable')
    .map(({ id, secretsKeys = [] }) => ({ id, keys: secretsKeys.join(', ') || 'none' }));
  if (new Set(files.map(({ keys }) => keys)).size <= 1) return [];
  const list = files.map(({ id, keys }) => `${id} has ${keys}`).join('; ');
  return [`the keys for named secrets differ (${list}): give every coordinator the same --secrets-key-file`];
}

function degradedText({ component, sinceMs, reason, needsRestart }: DegradedComponent): string {
  const outlook = needsRestart
    ? 'restart the coordinator when the cause is gone'
    : 'it recovers when the failures stop';
  return `${component} is degraded since ${localTime(sinceMs)} (${reason}): see its log; ${outlook}`;
}

function snapshotText({ fromId, receivedRecords, totalRecords, slot }: NonNullable<ClusterMember['snapshot']>): string {
  if (totalRecords === 0) return `waiting for ${fromId} to prepare a snapshot`;
  const next = receivedRecords === totalRecords ? ', and are being loaded' : '';
  return `state at slot ${slot} from ${fromId}: ${receivedRecords} of ${totalRecords} records are here${next}`;
}

export function diskText({ diskState, diskFreeBytes }: ClusterMember): string {
  return diskState === 'unknown' ? '-' : `${diskState}, ${formatBytes(diskFreeBytes)} free`;
}

export function clockText({ clockOffsetMs }: ClusterMember): string {
  return clockOffsetMs === undefined ? '-' : `${clockOffsetMs > 0 ? '+' : ''}${String(clockOffsetMs)} ms`;
}

/** Formats the member's feature level, as `18 of 19` if its binary supports a higher level than the cluster uses. */
export function levelText({ featureLevel, maxFeatureLevel }: ClusterMember): string {
  if (maxFeatureLevel === 0) return '-';
  return maxFeatureLevel > featureLevel
    ? `${String(featureLevel)} of ${String(maxFeatureLevel)}`
    : String(featureLevel);
}
