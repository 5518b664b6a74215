import { earlierApps } from '../harness/earlier.js';
import { testUpgradeFrom } from './recent-release.spec-support.js';

const released = earlierApps('4b0fa33ff3029c80fa487ca20042dacb329b345b');

(released === undefined ? describe.skip : describe)('an upgrade from feature level 14', () => {
  testUpgradeFrom({
    released: released ?? '',
    level: 14,
    consumed: {
      id: { booked: [1, 2, 3], states: ['succeeded'] },
      key: { booked: [1, 2, 3], states: ['succeeded'] },
    },
  });
});
