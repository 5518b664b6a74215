import { VirtualClock } from '@synod/testkit';
import { LeaderLink } from '../leadership/leader-link.js';
import { Roster } from '../members/roster.js';
import { atLeader } from '../../api/at-leader.js';
import { advance, quiet } from '../../testing/basics.spec-support.js';
import { buildTransport } from './transport.js';

const member = (nodeId: string) => ({ nodeId, address: '127.0.0.1:1', storageId: nodeId, votes: true });

describe('a coordinator that follows a leader that is not in its roster', () => {
  const clock = new VirtualClock();
  const modules = { clock, timers: clock, logger: quiet, security: { insecure: false } };
  const roster = new Roster('c1', { version: 1, members: [member('c1')] });
  const transport = buildTransport(roster, '127.0.0.1:1', modules);
  afterAll(() => transport.stop());

  it('keeps running without a link, and connects once it knows that member', async () => {
    let links = 0;
    const link = new LeaderLink({
      ...modules,
      open: (id) => transport.openForward(id),
      promise: () => undefined,
      ready: () => (links += 1),
    });
    link.setLeader('c2');
    await advance(clock, 1_000, 100);
    expect(links).toBe(0);
    roster.learn({ version: 2, members: [member('c1'), member('c2')] });
    await advance(clock, 1_000, 100);
    link.stop();
    expect(links).toBeGreaterThan(0);
  });

  it('passes a request on to the next leader', async () => {
    const leaders = ['c9', 'c1'];
    const answer = atLeader<unknown>(
      { coordinatorId: 'c1', clock, leader: () => leaders.shift(), leadershipChange: () => Promise.resolve() },
      { relayed: false, remainingMs: 5_000 },
      { here: () => Promise.resolve('here'), there: (id) => Promise.resolve(transport.clusterClient(id)) },
    );
    expect(await answer).toBe('here');
  });
});
