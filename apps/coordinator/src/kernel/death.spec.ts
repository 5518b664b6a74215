import { advice, EXIT_STATUS } from './death.js';

describe('fatal exit of a coordinator', () => {
  it('each cause says in one line what to do, and names the reason', () => {
    for (const cause of [
      'invariantBroken',
      'programOutdated',
      'persistFailed',
      'storageIdRefused',
      'oldCopy',
      'superseded',
      'stateDiffers',
    ] as const) {
      const text = advice('c2', 'the reason', cause);
      expect(text).toContain('the reason');
      expect(text).not.toContain('\n');
    }
    expect(advice('c2', 'x', 'storageIdRefused')).toMatch(/c2 .*leave it stopped .*--replaces c2/);
    expect(advice('c2', 'x', 'oldCopy')).toMatch(/older copy .*Start c2 with the newest one.*--replaces c2/);
    expect(advice('c2', 'x', 'persistFailed')).toContain('look at the disk');
  });

  it('causes that need an operator have their own exit statuses', () => {
    expect(EXIT_STATUS).toEqual({ removed: 0, storageIdRefused: 3, oldCopy: 3, superseded: 3, stateDiffers: 4 });
  });
});
