import { earlierApps } from '../harness/earlier.js';
import { expectBulkCallsToWorkOrRefuse, expectNoFieldToBeIgnored } from './bulk-fields.spec-support.js';
import { storeBullmqJobs, testBullmqAfterUpgrade } from './bullmq.spec-support.js';
import { ConfiguredKeys } from './configured-keys.spec-support.js';
import { IdentifiedWrites } from './identified-writes.spec-support.js';
import { testUpgradeFrom } from './recent-release.spec-support.js';
import { RunningNestedWorkflow } from './running-nested-workflow.spec-support.js';
import { WaitingRaces } from './waiting-races.spec-support.js';

const released = earlierApps('bb69ad56a041f63f47447208f77b68f04a9c0da0');

(released === undefined ? describe.skip : describe)('an upgrade from feature level 18', () => {
  let keys: ConfiguredKeys;
  let workflow: RunningNestedWorkflow;
  let races: WaitingRaces;
  let writes: IdentifiedWrites;

  testUpgradeFrom({
    released: released ?? '',
    level: 18,
    beforeUpgrade: async (cluster) => {
      await storeBullmqJobs(cluster, released ?? '');
      await expectBulkCallsToWorkOrRefuse(cluster);
      keys = await ConfiguredKeys.start(cluster);
      workflow = await RunningNestedWorkflow.start(cluster);
      races = await WaitingRaces.start(cluster, released ?? '');
      writes = await IdentifiedWrites.send(cluster);
    },
    whileMixed: async (cluster) => {
      await expectNoFieldToBeIgnored(cluster, 18);
      await keys.expectHeld();
      await writes.expectRepeatsToChangeNothing();
    },
  });
  testBullmqAfterUpgrade(released ?? '');

  it("a key's own limit and another key's pause still hold their jobs, which run once they are let go", async () => {
    await keys.expectHeld();
    expect(await keys.finish()).toEqual(Array(4).fill({ state: 'succeeded', attempts: 1 }));
  });

  it('a nested workflow that ran during the upgrade returns the results of its items, and repeats no step', async () => {
    expect(await workflow.finish()).toEqual({
      report: '["eu is loaded","us is loaded"]',
      steps: ['extract eu', 'extract us', 'load eu', 'load us'],
    });
  });

  it.each(['released', 'current'] as const)(
    'a race that the release left waiting is decided on a %s worker, and keeps its patch and its published value',
    async (version) => {
      expect(await races.finish(version)).toEqual({
        publishedBefore: { stage: 'packing' },
        result: { isInsured: true, winner: 'signal' },
        callState: 'cancelled',
      });
    },
  );

  it('a repeat of a write that the release has applied gets the first answer, and changes nothing', () =>
    writes.expectRepeatsToChangeNothing());
});
