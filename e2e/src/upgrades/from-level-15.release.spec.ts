import { earlierApps } from '../harness/earlier.js';
import { testUpgradeFrom } from './recent-release.spec-support.js';

const released = earlierApps('2cca7651f3ff0fdfdb02dc73d397f8c0de6e5491');

(released === undefined ? describe.skip : describe)('an upgrade from feature level 15', () => {
  testUpgradeFrom({
    released: released ?? '',
    level: 15,
    consumed: {
      id: { booked: [1], states: ['succeeded'] },
      key: { booked: [1, 2, 3], states: ['succeeded', 'succeeded', 'succeeded'] },
    },
  });
});
