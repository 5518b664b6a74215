import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import type { Bundle } from '@synod/client';
import { LocalCluster, until } from '../index.js';

const MIB = 1024 * 1024;
/** The file whose upload is interrupted. Its archive goes through the log in 25 chunks. */
const LARGE_BYTES = 6 * MIB;
const LARGE_CHUNKS = 25;
const LOG_KEPT_SLOTS = 100;

// The tests share one cluster, and run in this order.
describe('the files of jobs in a cluster of three', () => {
  let cluster: LocalCluster;
  let folder: string;
  let members = ['c1', 'c2', 'c3'];
  /** The bundle of `large.bin`, and the hash of that file. */
  let large: { readonly files: readonly Bundle[]; readonly checksum: string };

  beforeAll(async () => {
    const coordinatorArgs = ['--log-kept-slots', String(LOG_KEPT_SLOTS)];
    cluster = await LocalCluster.start({ coordinators: 3, joining: 2, agents: 0, coordinatorArgs });
    folder = cluster.dataOf('project');
    mkdirSync(folder);
  });
  afterAll(() => cluster.stop());

  /** Writes a file that can't be compressed, and returns its hash. */
  function writeRandom(name: string, sizeBytes: number): string {
    const content = randomBytes(sizeBytes);
    writeFileSync(join(folder, name), content);
    return createHash('sha256').update(content).digest('hex');
  }

  async function metric(id: string, name: string, label = ''): Promise<number> {
    const lines = (await (await fetch(`${cluster.httpOf(id)}/metrics`)).text()).split('\n');
    const line = lines.find((it) => it.split(/[{ ]/)[0] === name && it.includes(label));
    return Number(line?.split(' ').at(-1) ?? 0);
  }

  /** Takes a backup, which holds the whole replicated state. */
  async function backup(name: string): Promise<{ readonly file: string; readonly sizeBytes: number }> {
    const file = cluster.dataOf(name);
    expect(await cluster.cli(['cluster', 'backup', file])).toMatchObject({ status: 0 });
    return { file, sizeBytes: statSync(file).size };
  }

  /** Checks `large.bin` on a new agent, which has no cached copy, and checks the archive that one coordinator has. */
  async function expectLargeOn(agentId: string, coordinatorId: string): Promise<void> {
    const agent = await cluster.startAgent(agentId);
    const script = `echo "${large.checksum}  large.bin" | sha256sum -c`;
    const { jobId } = await cluster.client.submit({
      exec: { command: 'sh', args: ['-c', script], files: large.files },
    });
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded' });
    await agent.end('SIGTERM');
    const client = new SynodClient({ addresses: [cluster.addressOf(coordinatorId)] });
    try {
      const archive = await client.bundles.download(large.files[0]?.sha256 ?? '');
      expect(await client.bundles.upload(archive)).toMatchObject({ sha256: large.files[0]?.sha256 });
    } finally {
      client.close();
    }
  }

  it('an array of 10,000 with 1 MiB of files adds about 1 MiB to the state, and each agent gets them once', async () => {
    const { client } = cluster;
    writeRandom('data.bin', MIB);
    const exec = { command: 'test', args: ['-s', 'data.bin'] };
    const empty = await backup('empty');
    const plain = await client.submit({ exec, array: 10_000 });
    const withPlain = await backup('with-plain');
    const files = await client.uploadFiles(['data.bin'], { cwd: folder });
    const { jobId } = await client.submit({ exec: { ...exec, files }, array: 10_000 });
    const withBoth = await backup('with-both');
    const extraBytes = withBoth.sizeBytes - withPlain.sizeBytes - (withPlain.sizeBytes - empty.sizeBytes);
    expect(extraBytes / MIB).toBeGreaterThan(0.9);
    expect(extraBytes / MIB).toBeLessThan(1.4);

    await client.cancel(plain.jobId);
    const agents = await Promise.all(['w1', 'w2'].map((id) => cluster.startAgent(id)));
    for (const { id: workerId } of agents) {
      await until(`20 tasks to succeed on ${workerId}`, async () => {
        let succeeded = 0;
        for await (const _ of client.list({ parent: jobId, worker: workerId, states: ['succeeded'] })) {
          succeeded += 1;
          if (succeeded === 20) return true;
        }
        return undefined;
      });
    }
    await client.cancel(jobId);
    expect((await client.wait(jobId)).parts).toMatchObject({ failed: 0 });
    await Promise.all(agents.map((agent) => agent.end('SIGTERM')));
    const logs = agents.map(({ id }) => readFileSync(join(cluster.directory, 'logs', `${id}.log`), 'utf8'));
    expect(logs.map((log) => log.match(/downloaded a bundle/g)?.length)).toEqual([1, 1]);
  });

  /**
   * Uploads a new `large.bin` through the leader, and freezes the followers after the first chunk. Returns undefined if
   * the upload got too far before that.
   */
  async function freezeUpload(leader: string, followers: readonly string[]) {
    const chunks = () => metric(leader, 'synod_command_applied_duration_seconds_count', 'stageBundle');
    const before = { chunks: await chunks(), bundles: await metric(leader, 'synod_bundles') };
    const checksum = writeRandom('large.bin', LARGE_BYTES);
    const client = new SynodClient({ addresses: [cluster.addressOf(leader)] });
    const uploading = client.uploadFiles(['large.bin'], { cwd: folder }).then(
      () => 'stored',
      () => 'failed',
    );
    let hasEnded = false;
    void uploading.then(() => (hasEnded = true));
    while (!hasEnded && (await chunks()) === before.chunks);
    for (const id of followers) cluster.process(id).kill('SIGSTOP');
    // The chunk that is on its way may still be chosen, but not the one after it.
    if ((await chunks()) - before.chunks < LARGE_CHUNKS - 2 && !hasEnded) {
      return { checksum, client, uploading, bundles: before.bundles };
    }
    for (const id of followers) cluster.process(id).kill('SIGCONT');
    await uploading;
    client.close();
    return undefined;
  }

  it('an upload whose leader is killed leaves nothing half there, and repeating it finishes it', async () => {
    const { leader, followers, checksum, client, uploading, bundles } = await until('a frozen upload', async () => {
      const leader = await cluster.leader();
      const followers = members.filter((id) => id !== leader);
      const frozen = await freezeUpload(leader, followers);
      return frozen && { leader, followers, ...frozen };
    });
    const reservedBytes = await metric(leader, 'synod_bundle_used_bytes');
    await cluster.process(leader).end('SIGKILL');
    client.close();
    expect(await uploading).toBe('failed');
    for (const id of followers) cluster.process(id).kill('SIGCONT');
    const [survivor = ''] = followers;
    await cluster.convergedHashes(2);
    expect(await metric(survivor, 'synod_bundles')).toBe(bundles);

    large = { files: await cluster.client.uploadFiles(['large.bin'], { cwd: folder }), checksum };
    await expectLargeOn('w3', survivor);
    expect(await metric(survivor, 'synod_bundles')).toBe(bundles + 1);
    expect(await metric(survivor, 'synod_bundle_used_bytes')).toBe(reservedBytes);
    await cluster.startMember(leader);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  it('a bundle survives failover, and reaches a replacement member in a snapshot', async () => {
    const leader = await cluster.leader();
    const uploadedBySlot = await metric(leader, 'synod_log_applied_slot');
    await cluster.process(leader).end('SIGKILL');
    members = members.filter((id) => id !== leader);
    for (let slot = 0; slot < 2 * LOG_KEPT_SLOTS; slot += 1) await cluster.client.queues.set('q', { maxRunning: slot });
    for (const id of members) {
      await until(`${id} to trim the upload`, async () =>
        (await metric(id, 'synod_log_trimmed_slot')) > uploadedBySlot ? true : undefined,
      );
    }
    await cluster.joinCoordinator('c4', leader);
    members.push('c4');
    await cluster.voters(...members);
    await expectLargeOn('w4', 'c4');
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  it('a bundle is restored from a backup, with the right to use it', async () => {
    const { file } = await backup('last');
    await Promise.all(members.map((id) => cluster.process(id).end('SIGKILL')));
    await cluster.startMember('c5', ['--restore', file]);
    expect(await cluster.cli(['cluster', 'release'])).toMatchObject({ status: 0 });
    await expectLargeOn('w5', 'c5');
  });
});
