import { earlierApps } from '../harness/earlier.js';
import { storeBullmqJobs, testBullmqAfterUpgrade } from './bullmq.spec-support.js';
import { testUpgradeFrom } from './recent-release.spec-support.js';

const released = earlierApps('6751f4b72648377ad17ae7598079bf222d56e42e');

(released === undefined ? describe.skip : describe)('an upgrade from feature level 16', () => {
  testUpgradeFrom({
    released: released ?? '',
    level: 16,
    consumed: {
      id: { booked: [1], states: ['succeeded'] },
      key: { booked: [1, 2, 3], states: ['succeeded', 'succeeded', 'succeeded'] },
    },
    beforeUpgrade: (cluster) => storeBullmqJobs(cluster, released ?? ''),
  });
  testBullmqAfterUpgrade(released ?? '');
});
