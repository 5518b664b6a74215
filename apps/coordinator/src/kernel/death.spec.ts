import { advice, EXIT_STATUS } from './death.js';
import type { DeathCause } from './replica/replica-host.js';

const adviceFor = (reason: string, cause: DeathCause): string =>
  advice({ nodeId: 'c2', directory: '/var/lib/synod', reason, cause, slot: 41 });

describe('fatal exit of a coordinator', () => {
  it('each cause says in one line what to do, and names the reason', () => {
    for (const cause of [
      'invariantBroken',
      'entryFailed',
      'programOutdated',
      'persistFailed',
      'storageIdRefused',
      'oldCopy',
      'superseded',
      'stateDiffers',
    ] as const) {
      const text = adviceFor('the reason', cause);
      expect(text).toContain('the reason');
      expect(text).not.toContain('\n');
    }
    expect(adviceFor('x', 'storageIdRefused')).toMatch(/c2 .*leave it stopped .*--replaces c2/);
    expect(adviceFor('x', 'oldCopy')).toMatch(/older copy .*Start c2 with the newest one.*--replaces c2/);
    expect(adviceFor('x', 'persistFailed')).toContain('look at the disk');
  });

  it('an entry that threw is followed by the commands to run next', () => {
    expect(adviceFor('x', 'entryFailed')).toMatch(
      /`synod cluster inspect --data \/var\/lib\/synod --slot 41`.*`synod cluster recover --before-slot 41`/,
    );
  });

  it('causes that need an operator have their own exit statuses', () => {
    expect(EXIT_STATUS).toEqual({
      removed: 0,
      fileLost: 1,
      outdatedPeers: 2,
      logLost: 3,
      storageIdRefused: 3,
      oldCopy: 3,
      superseded: 3,
      stateDiffers: 4,
    });
  });
});
