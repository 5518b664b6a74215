import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SynodClient } from '@synod/client';
import { namespacesMissing, SteadyLoad, until } from '../index.js';
import { Hosts } from '../harness/hosts.js';
import { commandOf } from '../harness/snippets.js';

const DEPLOYMENT = 'docs/operating/deployment.md';
const DISASTER = 'docs/operating/disaster.md';
const OPERATIONS = 'docs/operating/operations.md';
const AGENT = 'node synod-worker-agent-1/main.cjs --data /var/lib/synod-agent';

const noNamespaces = namespacesMissing();
if (noNamespaces !== undefined) process.stderr.write(`skipped: disasters on five hosts: ${noNamespaces}\n`);

(noNamespaces === undefined ? describe : describe.skip)(
  'five hosts, and an operator with the page on disasters',
  () => {
    let hosts: Hosts;
    let load: SteadyLoad;

    beforeEach(async () => (hosts = await Hosts.open('a', 'b', 'c', 'd', 'e')));
    afterEach(async () => {
      load.abort();
      await hosts.close();
    });

    const secured = commandOf(DEPLOYMENT, 'node synod-coordinator-*/main.cjs --id c1');
    const first = `${secured.replaceAll(/ --tls-\S+ \S+/g, '')} --access open`;
    const start = (host: string, id: string, command = first) =>
      hosts.start(host, command.replace('--id c1', `--id ${id}`).replace('--advertise a', `--advertise ${host}`));
    const startAgain = (host: string, id: string) => start(host, id, first.replace(/ --initial-members \S+/, ''));
    const joinAs = async (host: string, id: string, more = '') => {
      // On a busy machine, the CLI may print a notice before the join token.
      const joinToken = (await hosts.run(commandOf(OPERATIONS, 'synod cluster invite')))
        .replace(/^synod: .*$/gm, '')
        .trim();
      const command = commandOf(OPERATIONS, 'node synod-coordinator-*/main.cjs --id c4').replace('TOKEN', joinToken);
      await hosts.start(host, command.replace('--id c4', `--id ${id}`).replace('d:7401', `${host}:7401`) + more);
    };
    const loseDisk = (host: string) => rmSync(join(hosts.disk(host), 'synod'), { recursive: true });
    const voters = (client: SynodClient, ...ids: readonly string[]) =>
      until(`the members ${ids.join()}`, async () => {
        const { members } = await client.clusterStatus();
        return members.every(({ learner }) => !learner) && members.map(({ id }) => id).join() === ids.join()
          ? true
          : undefined;
      });
    const servesAgain = () => load.firstAnswersSince(performance.now());

    it('a disk is lost, then two hosts, then all: what was acknowledged before the backup is there, and no id or token comes twice', async () => {
      const ran = join(hosts.directory, 'ran');
      const report = `echo "$SYNOD_JOB_ID $SYNOD_FENCING_TOKEN" >> ${ran}`;
      const spec = { exec: { command: 'sh', args: ['-c', report] }, lostAfterMs: 3_000 };
      const hasRun = (jobId: string) =>
        until(`${jobId} to run`, () => readFileSync(ran, 'utf8').includes(jobId) || undefined);
      const client = hosts.client('a', 'b', 'c', 'd');
      load = new SteadyLoad({
        addresses: ['a', 'b', 'c', 'd'].map((name) => hosts.addressOf(name)),
        clients: 1,
        intervalMs: 100,
        spec,
      });

      await Promise.all([start('a', 'c1'), start('b', 'c2'), start('c', 'c3')]);
      await Promise.all(
        ['a', 'b', 'c', 'd', 'e'].map((host) =>
          hosts.start(host, `${AGENT} --id w${host} --coordinators a:7401,b:7401,c:7401`),
        ),
      );
      load.start();
      await servesAgain();

      // Scenario: the disk of member `b` is lost, and a coordinator on another host replaces that member.
      await hosts.crash('b');
      loseDisk('b');
      await joinAs('d', 'c4', ' --replaces c2');
      await voters(client, 'c1', 'c3', 'c4');

      // Crash all members, and recover a new cluster from the disk of host `a` alone. The other two old members are
      // then restarted, and must exit.
      await hosts.crash('a', 'c', 'd');
      await hosts.start('a', commandOf(DISASTER, 'synod cluster recover', 'One coordinator is left'));
      await servesAgain();
      const old = await Promise.all([startAgain('c', 'c3'), startAgain('d', 'c4')]);
      expect(await Promise.all(old.map(({ ended }) => ended))).toEqual([3, 3]);
      for (const host of ['c', 'd']) loseDisk(host);
      const sinceRecovery = load.jobIds.length;
      await Promise.all([joinAs('b', 'c5'), joinAs('c', 'c6')]);
      await voters(client, 'c1', 'c5', 'c6');

      // Next, take a backup and lose all members. The backup is restored on host `d`, which takes over the host name
      // `a`.
      await servesAgain();
      const backedUp = load.jobIds.slice(sinceRecovery);
      const go = join(hosts.directory, 'go');
      const untilGo = { command: 'sh', args: ['-c', `${report}; until [ -e ${go} ]; do sleep 0.1; done`] };
      const running = await client.submit({ ...spec, exec: untilGo });
      await hasRun(running.jobId);
      await hosts.run(commandOf(DISASTER, 'synod cluster backup').replace('/backups/', ''));
      // The backup recorded this job as running. Let it finish now. The restored cluster must not run it a second time
      // with the same fencing token.
      writeFileSync(go, '');
      await client.wait(running.jobId);
      await servesAgain();
      await hosts.crash('a', 'b', 'c');
      hosts.rename('a', 'd');
      const restore = `${commandOf(DISASTER, 'synod cluster restore')} --access open`;
      await hosts.start('d', restore);
      expect(await hosts.run('synod cluster status')).toContain('restored from a backup');
      const found = await Promise.all(backedUp.map((jobId) => client.get(jobId)));
      expect(found.map(({ jobId }) => jobId)).toEqual(backedUp);
      expect(await hosts.run(commandOf(DISASTER, 'synod cluster release', 'None is left'))).toContain('released');
      await servesAgain();
      // The agents find the restored cluster without being restarted.
      await hasRun(load.jobIds.at(-1) ?? '');

      // Restore the same backup once more, as a second cluster on host `e`. The second cluster's log starts at a higher
      // slot, which marks it as newer. A worker that has served the newer cluster must refuse to return to the older
      // one.
      await hosts.start('e', restore.replace('a:7401', 'e:7401'));
      await hosts.run('SYNOD_ADDRESS=e:7401 synod cluster release');
      const second = hosts.client('e');
      expect((await second.clusterStatus()).base).toBeGreaterThan((await client.clusterStatus()).base);
      const worker = await hosts.start('b', `${AGENT}-2 --id w2 --coordinators e:7401`);
      const { jobId } = await second.submit(spec);
      await hasRun(jobId);
      await hosts.crash('e');
      hosts.rename('e', 'd');
      await until(
        'the worker to refuse',
        () => worker.output().includes('restored or recovered elsewhere since') || undefined,
      );

      await load.stop();
      const ids = [...load.jobIds, running.jobId, jobId];
      expect(new Set(ids).size).toBe(ids.length);
      const tokens = readFileSync(ran, 'utf8')
        .trim()
        .split('\n')
        .map((line) => line.split(' ')[1]);
      expect(new Set(tokens).size).toBe(tokens.length);
    });
  },
);
