import { FollowedCluster } from './followed-cluster.js';
import type { Followed } from './followed-cluster.js';

it('a worker follows and saves later restores of its cluster, and refuses earlier ones', () => {
  const kept: Followed[] = [];
  const followed = new FollowedCluster({ clusterId: 'a', base: 5, token: 6 }, (it) => kept.push(it));
  followed.follow('a', 5);
  expect(followed.served).toEqual({ servedClusterId: 'a', servedToken: 6, servedBase: 5 });
  followed.follow('b', 7);
  followed.follow('b', 7);
  expect(kept).toEqual([{ clusterId: 'b', base: 7, token: 0 }]);
  expect(() => followed.follow('a', 5)).toThrow('restored or recovered elsewhere');
});

it('it tracks the highest token that it has received, and saves it periodically', () => {
  const kept: number[] = [];
  let nowMs = 0;
  const keep = ({ token }: Followed) => kept.push(token);
  const followed = new FollowedCluster({ clusterId: 'a', base: 0, token: 0 }, keep, () => nowMs);
  for (const token of [4, 9, 7]) followed.assigned(token);
  nowMs = 10_000;
  followed.assigned(12);
  expect(followed.served.servedToken).toBe(12);
  expect(kept).toEqual([4, 12]);
});
