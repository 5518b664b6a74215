import { whyPeersAreOutdated } from './outdated-peers.js';
import type { PeerVersion } from './outdated-peers.js';

function peer(id: string, version: string, featureLevel: number, maxFeatureLevel: number): PeerVersion {
  return { id, version, featureLevel, maxFeatureLevel };
}

describe('outdated peers', () => {
  it.each([
    ['no peer answers', []],
    ['a young cluster of 0.8 has not raised its level yet', [peer('c2', '0.8.0', 3, 18)]],
    ['a cluster of 0.8 has just been unpinned', [peer('c2', '0.8.0', 13, 18), peer('c3', '0.9.0', 13, 19)]],
    ['an old member returns to a cluster at level 18', [peer('c2', '0.9.0', 18, 19), peer('c3', '0.7.0', 17, 17)]],
  ])('a coordinator goes on if %s', (_when, peers) => {
    expect(whyPeersAreOutdated(peers)).toBeUndefined();
  });

  it('a peer older than 0.8 calls for a stop of the whole cluster, even if it is pinned too', () => {
    const why = whyPeersAreOutdated([peer('c2', '0.8.0', 13, 13), peer('c3', '0.7.0', 13, 13)]);
    expect(why).toMatch(/\(c3 runs 0\.7\.0\)\. Stop all coordinators/);
  });

  it('the peers of 0.8 that are still pinned are named', () => {
    const why = whyPeersAreOutdated([peer('c2', '0.8.0', 13, 18), peer('c3', '0.8.0', 13, 13)]);
    expect(why).toMatch(/\(c3 at 13\)\. Restart each coordinator of 0\.8 without that flag/);
  });
});
