import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Cluster, Member } from '../api/types.js';
import type { Live } from '../live/use-live.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Card, Facts, Page } from '../components/layout.js';
import { Ago, Badge } from '../components/marks.js';
import { number, size, spaced } from '../text/format.js';
import { timeOf } from '../text/times.js';
import { Backlog } from './backlog.js';
import { Notifications } from './notifications.js';
import { isDown } from './health.js';
import { HealthSummary } from './health-summary.js';
import { ValueStore } from './value-store.js';

export function ClusterPage({ cluster }: { cluster: Live<Cluster> }) {
  const { data, error } = cluster;
  return (
    <Page title="Cluster">
      <HealthSummary cluster={cluster} section="cluster" />
      {data && (
        <>
          {error && <p class="muted">Last known state:</p>}
          <div class="cards">
            {data.members.map((member) => (
              <MemberCard key={member.id} member={member} base={Number(data.base)} hasLeader={!isDown(cluster)} />
            ))}
          </div>
          <Backlog backlog={data.backlog} />
          <ValueStore valueStore={data.valueStore} />
          <History history={data.history} />
          <Backups backup={data.backup} />
        </>
      )}
      {may('listNotifications') && <Notifications />}
    </Page>
  );
}

function MemberCard({ member, base, hasLeader }: { member: Member; base: number; hasLeader: boolean }) {
  const entry = (value: string) => `log entry ${number(Math.max(0, Number(value) - base))}`;
  const { id, role, ballot, snapshot, learner, problem } = member;
  if (role === undefined)
    return (
      <Card title={id} actions={<Badge word="unreachable" />}>
        <p>
          No answer at {member.address}. Start it again; if its disk is lost, let another one join with{' '}
          <code>--replaces {id}</code>.
        </p>
      </Card>
    );
  const lead = () => change('POST', '/v1/cluster:transferLeadership', { targetId: id });
  const dialog = (
    <Dialog title={`Let ${id} lead`} confirm="Hand over" run={lead}>
      <p>Submissions wait for a moment. Nothing is lost.</p>
    </Dialog>
  );
  const actions = (
    <>
      {hasLeader && role === 'follower' && !learner && !problem && may('transferLeadership') && (
        <DialogButton class="small" dialog={dialog}>
          Make leader
        </DialogButton>
      )}
      <Badge word={learner ? 'learner' : role} />
    </>
  );
  return (
    <Card title={id} actions={actions}>
      {problem && <p class="note warn">Problem: {spaced(problem)}</p>}
      {member.degraded?.map(({ component, sinceMs, reason, needsRestart }) => (
        <p class="note warn" key={component}>
          The component {component} failed <Ago timeMs={sinceMs} />: {reason}.{' '}
          {needsRestart ? 'Restart the coordinator when the cause is gone.' : 'It recovers when the failures stop.'}
        </p>
      ))}
      <Facts
        of={{
          'Catching up': snapshot && `${number(snapshot.receivedRecords)} records from ${snapshot.fromId} so far`,
          Disk: `${member.diskState ?? 'unknown'}, ${size(member.diskFreeBytes)} free`,
          'Clock offset': member.clockOffsetMs && `${member.clockOffsetMs} ms`,
          'TLS expires': member.certificateExpiresAtMs && <Ago timeMs={member.certificateExpiresAtMs} />,
          'Lost job records':
            Number(member.lostJobRecords ?? 0) > 0 && `about ${number(Number(member.lostJobRecords))}`,
          Address: member.address,
          Version: member.version,
          Stores: member.stores.map((store) => `${store.place}: ${store.problem || 'healthy'}`).join('; '),
        }}
      />
      <details>
        <summary>Replication details</summary>
        <Facts
          of={{
            'Paxos ballot': ballot && `round ${ballot.round} of ${ballot.nodeId}`,
            'Agreed up to': entry(member.chosenThroughSlot),
            'Applied up to': entry(member.appliedSlot),
            'Log on disk': `${size(member.logBytes)}, after ${entry(member.trimmedThroughSlot)}`,
            'Feature level': member.featureLevel,
          }}
        />
      </details>
    </Card>
  );
}

/** How far back the finished jobs reach. */
function History({ history }: Pick<Cluster, 'history'>) {
  if (!history) return null;
  const { notKept } = history;
  return (
    <Card title="History">
      <p>
        {notKept
          ? `Complete since ${timeOf(notKept.beforeMs)}, because ${notKept.reason}.`
          : 'Complete: no finished job has been dropped.'}
      </p>
    </Card>
  );
}

function Backups({ backup }: Pick<Cluster, 'backup'>) {
  if (backup === undefined)
    return (
      <Card title="Backups">
        <p class="muted">
          Automatic backups are off. To create a backup now, run <code>synod cluster backup FILE</code>.
        </p>
      </Card>
    );
  const { madeAtMs, nextAtMs, name, sizeBytes, problem } = backup;
  return (
    <Card title="Backups">
      {problem && <p class="note bad">{problem}</p>}
      <Facts
        of={{
          Last: madeAtMs ? <Ago timeMs={madeAtMs} /> : 'none yet',
          File: name && `${name}, ${size(sizeBytes)}`,
          Next: nextAtMs && <Ago timeMs={nextAtMs} />,
        }}
      />
    </Card>
  );
}
