import { rpcError } from '@synod/rpc';
import { atLeader } from './at-leader.js';
import type { AtLeaderModules, LeaderRequest } from './at-leader.js';

const CALL = { relayed: false, remainingMs: 1_000 };

/**
 * Creates a fake coordinator, c1, whose view of the leader goes through the ids in `leaders`. Each time the code under
 * test waits for a leadership change, the next id becomes the leader and the clock advances by 200 ms.
 */
function follower(...leaders: readonly (string | undefined)[]): AtLeaderModules {
  let place = 0;
  return {
    coordinatorId: 'c1',
    clock: { monotonicMs: () => place * 200 },
    leader: () => leaders[Math.min(place, leaders.length - 1)],
    leadershipChange: () => {
      place += 1;
      return Promise.resolve();
    },
  };
}

function answers(there: LeaderRequest<string>['there']): LeaderRequest<string> {
  return { here: () => Promise.resolve('from c1'), there };
}

describe('a request that only the leader can answer', () => {
  it('a leader of an earlier version does not know the request: the error asks for an upgrade', async () => {
    const older = answers(() => Promise.reject(rpcError('UNIMPLEMENTED', '', 'The server does not implement this')));
    await expect(atLeader(follower('c2'), CALL, older)).rejects.toMatchObject({
      status: 'FAILED_PRECONDITION',
      reason: 'FEATURE_LEVEL_TOO_LOW',
    });
  });

  it.each([
    ['UNAVAILABLE', 'UNREACHABLE'],
    ['UNAVAILABLE', 'CONNECT_TIMEOUT'],
    ['DEADLINE_EXCEEDED', 'DEADLINE_EXCEEDED'],
  ] as const)('the leader died (%s, %s): the next one answers', async (status, reason) => {
    const silent = answers((leader) =>
      leader === 'c2' ? Promise.reject(rpcError(status, reason, 'No answer.')) : Promise.resolve(`from ${leader}`),
    );
    await expect(atLeader(follower('c2', undefined, 'c3'), CALL, silent)).resolves.toBe('from c3');
    await expect(atLeader(follower('c2', undefined, 'c1'), CALL, silent)).resolves.toBe('from c1');
  });

  it('the leader hangs: this coordinator answers before the caller’s deadline', async () => {
    const given: number[] = [];
    const hangs = answers((_, remainingMs) => {
      given.push(remainingMs);
      return Promise.reject(rpcError('DEADLINE_EXCEEDED', 'DEADLINE_EXCEEDED', 'No answer came in time.'));
    });
    await expect(atLeader(follower('c2'), CALL, hangs)).rejects.toMatchObject({ facts: { code: 'noLeader' } });
    expect(given[0]).toBeLessThan(CALL.remainingMs);
  });
});
