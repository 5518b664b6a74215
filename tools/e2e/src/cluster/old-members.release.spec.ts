import { earlierApps } from '../harness/earlier.js';
import { LocalCluster } from '../index.js';
import { expectRefusedStart, expectWholeCluster, submitWaitingJob } from './serving-level.spec-support.js';

const RELEASES = [
  { version: '0.1', apps: earlierApps('ce575a60f9d19cb7c409144b0f98423727e9cdff'), learnsOfRaise: false },
  { version: '0.2', apps: earlierApps('3b543303cc431addee0508e9ccf9553fb7b26371'), learnsOfRaise: true },
  { version: '0.7', apps: earlierApps('d3a5709135f5eb3df7ed876cb468921adbbdfe4d'), learnsOfRaise: true },
];

for (const { version, apps, learnsOfRaise } of RELEASES) {
  (apps === undefined ? describe.skip : describe)(`a cluster of ${version}`, () => {
    let cluster: LocalCluster;
    const jobIds: string[] = [];

    beforeAll(async () => {
      cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps });
      jobIds.push(await submitWaitingJob(cluster, apps));
    });

    afterAll(() => cluster.stop());

    it('a new coordinator refuses to start among the old ones, and the old release starts again', async () => {
      await cluster.process('c1').end('SIGTERM');
      await expectRefusedStart(cluster, 'c1', new RegExp(`c2 runs ${version}.*Stop all coordinators`));
      cluster.apps = apps;
      await cluster.startCoordinator('c1');
      jobIds.push(await submitWaitingJob(cluster, apps));
      expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
    });

    it('after a whole stop, two new members serve, and go on when the third returns with the old release', async () => {
      await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
      cluster.apps = undefined;
      for (const id of ['c1', 'c2']) await cluster.startCoordinator(id);
      jobIds.push(await submitWaitingJob(cluster));

      cluster.apps = apps;
      const old = await cluster.startCoordinator('c3');
      // Version 0.1 can't read the messages of later versions, so it stays up and takes no part.
      await (learnsOfRaise ? old.waitForExit() : old.end('SIGTERM'));
      jobIds.push(await submitWaitingJob(cluster));

      cluster.apps = undefined;
      await cluster.startCoordinator('c3');
      await expectWholeCluster(cluster, jobIds);
    });
  });
}
