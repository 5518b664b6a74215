import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import { findConsul } from '@synod/conformance';
import { refreshTlsFiles } from '@synod/rpc';
import { DebianHosts, debianHostsMissing } from '../harness/debian-hosts.js';
import { isRun, snippetsOf } from '../harness/snippets.js';
import type { Snippet } from '../harness/snippets.js';
import { ROOT, runToEnd, SteadyLoad, until } from '../index.js';

const COORDINATORS = ['a', 'b', 'c'];
const AGENTS = ['d', 'e'];
const HOSTS = [...COORDINATORS, ...AGENTS];
/** Stands in for the manual's `/backups`, because the simulated hosts share this machine's root directory. */
const BACKUPS = '/var/backups/synod';
const CONFIG = '/etc/synod/coordinator.yaml';
/** Kills a simulated host's coordinator, and waits until it has exited. */
const KILL_COORDINATOR =
  'kill -KILL "$(cat /run/units/synod-coordinator.pid)"; flock /run/units/synod-coordinator.lock true';

const blocksOf = (page: string) => snippetsOf(readFileSync(join(ROOT, 'docs/operating', page), 'utf8')).filter(isRun);
const deployment = blocksOf('deployment.md');
const disaster = blocksOf('disaster.md');
const upgrade = blocksOf('upgrade.md');
const below = (heading: string) =>
  [...deployment, ...disaster, ...upgrade].filter((block) => block.heading === heading);
const hostsOf = ({ words: [on = ''] }: Snippet) => on.slice('on='.length).split(',');

it('docs/operating/deployment.md has its first job after at most 15 commands, those of each host and pipe counted', () => {
  const commands = below('Set it up').flatMap((block) =>
    hostsOf(block).flatMap(() => block.text.split(/[\n|;&]/).filter((part) => /^ *[^# ]/.test(part))),
  );
  expect(commands.length).toBeLessThanOrEqual(15);
  expect(commands.at(-1)).toMatch(/^synod run /);
});

const found = findConsul();
const consul = 'path' in found ? found.path : '';
const missing = consul === '' ? 'there is no Consul' : debianHostsMissing(consul);
if (missing !== undefined) process.stderr.write(`skipped: deployment on five hosts: ${missing}\n`);

(missing === undefined ? describe : describe.skip)(
  'five hosts with Consul, the .deb, and the pages on deployment, disasters and upgrades',
  () => {
    let hosts: DebianHosts;
    let load: SteadyLoad | undefined;
    let client: SynodClient | undefined;
    const joinTokens = new Map<string, string>();
    const followed: Snippet[] = [];

    beforeAll(async () => {
      hosts = await DebianHosts.open(HOSTS, consul);
      expect(await runToEnd(process.execPath, ['tools/packaging/deb.mjs', hosts.shared])).toMatchObject({ status: 0 });
      for (const host of HOSTS) {
        const kind = host === 'a' ? '-dev' : `-data-dir consul -retry-join ${hosts.ipOf('a')} -retry-interval 1s`;
        const agent = `consul agent ${kind} -bind ${hosts.ipOf(host)} -hcl 'disable_update_check = true'`;
        await hosts.run(host, `ln -s /run/shared/*.deb .; touch functions; ${agent} > consul.log 2>&1 &`);
      }
    });

    afterAll(async () => {
      load?.abort();
      client?.close();
      await hosts.close();
    });

    /**
     * Runs the shell code blocks under a heading of the documentation, as a user who follows it would. A join token
     * that one block prints is pasted into later blocks. Shell functions that one block defines stay available. Returns
     * the last block's output.
     */
    async function follow(heading: string): Promise<string> {
      let printed = '';
      for (const block of below(heading)) {
        const text = block.text
          .replace(/\b([A-Z]+)_TOKEN\b/g, (all, role: string) => joinTokens.get(role) ?? all)
          .replaceAll(' /backups', ` ${BACKUPS}`);
        const script = `. ./functions\n${text}\ndeclare -f > functions`;
        printed = (await Promise.all(hostsOf(block).map((host) => hosts.run(host, script)))).join('');
        for (const [joinToken, role = ''] of printed.matchAll(/^synod1\/(\w+)\S+/gm))
          joinTokens.set(role.toUpperCase(), joinToken);
        // The test process is a client too, so it reloads its TLS files after each step.
        refreshTlsFiles();
        await load?.firstAnswersSince(performance.now());
        followed.push(block);
      }
      return printed;
    }

    const textOf = (host: string, path: string) => readFileSync(hosts.pathOf(host, path), 'utf8');
    const folderOf = (host: string) => `/etc/synod/${AGENTS.includes(host) ? 'worker-agent' : 'coordinator'}`;
    const idOf = (host: string) => (AGENTS.includes(host) ? host : `c-${host}`);
    const certificates = () => HOSTS.map((host) => textOf(host, `${folderOf(host)}/${idOf(host)}.pem`));
    const inConsul = (service: string, nodes: readonly string[]) =>
      until(`${service} in Consul`, async () => {
        const listed = await hosts.run('e', `consul catalog nodes -service ${service}`);
        return (
          listed
            .match(/^[a-e](?= )/gm)
            ?.toSorted()
            .join() === nodes.join() || undefined
        );
      });

    it('a job runs; then no request fails while certificates are renewed, the authority is replaced and all coordinators restart', async () => {
      expect(await follow('Set it up')).toMatch(/^hello from [de]\n$/);
      await inConsul('synod-coordinator', COORDINATORS);
      await inConsul('synod-worker', AGENTS);
      await expect(hosts.run('a', 'synod setup init')).rejects.toThrow('is set up already');
      await expect(hosts.run('e', `synod tls join ${joinTokens.get('AGENT') ?? ''} --out third`)).rejects.toThrow(
        'used up',
      );

      const created = await hosts.run('a', 'synod token create --role operator --output json');
      const admin = (file: string) => hosts.pathOf('a', `/etc/synod/admin/${file}`);
      const security = { tlsCertFile: admin('admin.pem'), tlsKeyFile: admin('admin.key'), tlsCaFile: admin('ca.pem') };
      const { token } = JSON.parse(created) as { token: string };
      const connection = { addresses: COORDINATORS.map((host) => hosts.addressOf(host)), security, token };
      const cluster = (client = new SynodClient(connection));
      const members = () =>
        until('three members that vote and answer', async () => {
          const all = (await cluster.clusterStatus()).members;
          return all.filter(({ learner, role }) => !learner && role !== 'unreachable').length === 3 ? all : undefined;
        });
      const before = await members();
      load = new SteadyLoad({ ...connection, clients: 2, intervalMs: 500, spec: { exec: { command: 'true' } } });
      load.start();

      for (const access of ['open', 'tokens']) {
        await hosts.run('a', `synod cluster access ${access}`);
        await load.firstAnswersSince(performance.now());
        expect(await cluster.access.caller()).toMatchObject({ access });
      }

      const first = certificates();
      await follow('Renew certificates');
      expect(certificates().filter((it) => first.includes(it))).toEqual([]);
      const isRenewed = (host: string) => hosts.logOf(host).includes('new TLS files are in use');
      await until('all to use their new files', () => HOSTS.every(isRenewed) || undefined);

      await follow('Replace the authority');
      const authority = textOf('a', '/run/home/new-ca/ca.pem');
      const { publicKey } = new X509Certificate(authority);
      expect(certificates().filter((it) => !new X509Certificate(it).verify(publicKey))).toEqual([]);
      expect(HOSTS.filter((host) => textOf(host, `${folderOf(host)}/ca.pem`) !== authority)).toEqual([]);

      // After a rolling restart, no connection remains that was opened under the old certificate authority.
      await follow('Rolling restart');
      expect((await members()).filter((it, index) => it.incarnation === before[index]?.incarnation)).toEqual([]);
      await load.stop();
      expect(load.failures).toEqual([]);
      expect(await cluster.wait(load.jobIds.at(-1) ?? '')).toMatchObject({ state: 'succeeded' });
      load = undefined;
      expect(followed).toEqual(deployment);

      // Ask coordinator b for an invitation. It lacks the certificate authority's key, so it must forward the request
      // to coordinator a.
      const joinToken = await hosts.run(
        'a',
        'synod cluster invite --context default --address b:7401 --role coordinator',
      );
      expect(joinToken).toContain('/coordinator/1/a:7601/');

      // The certificate authority's private key must not appear in any data directory, log or backup.
      await hosts.run('a', 'synod cluster backup /run/shared/cluster.backup');
      const [, , line = ''] = textOf('a', '/run/home/new-ca/ca.key').split('\n');
      const search = `grep -rlF --exclude ballast -e '${line}' /var/lib/synod-coordinator /run/shared /etc/synod || true`;
      const places = await Promise.all(COORDINATORS.map((host) => hosts.run(host, search)));
      expect(places).toEqual(['/etc/synod/coordinator/ca.key\n', '', '']);
      const secretsKeys = ['a', 'b', 'c'].map((host) => textOf(host, '/etc/synod/coordinator/secrets.key'));
      expect(new Set(secretsKeys).size).toBe(1);
    });

    it('after all coordinators are lost, a scheduled backup and the saved keys bring back the cluster, its jobs and its secrets', async () => {
      await hosts.run('a', 'printf hunter2-hunter2 | synod secret set password --queue default');
      const jobId = (await hosts.run('a', 'synod submit -- true')).trim();
      await hosts.run('a', `synod job wait ${jobId}`);

      await follow('Backup');
      const scheduled = await until('a scheduled backup on host c', async () => {
        const names = await hosts.run('c', `ls ${BACKUPS}`);
        return /^\S+\.backup$/m.exec(names)?.[0];
      });
      await follow('Save the keys');
      expect(await follow('Back up by hand')).toContain('is intact');

      // Only the backup and the archive of keys survive, in root's home directory on host `a`.
      await hosts.run('a', `ssh c cat ${BACKUPS}/${scheduled} > synod.backup`);
      const loseEverything = `
        ${KILL_COORDINATOR}
        dpkg --purge synod
        userdel synod
        rm -r /etc/synod /var/lib/synod-coordinator ${BACKUPS}
        rm -rf .config new-ca`;
      await Promise.all(COORDINATORS.map((host) => hosts.run(host, loseEverything)));
      await Promise.all(COORDINATORS.map((host) => hosts.run(host, 'dpkg -i synod_*.deb')));

      await follow('None is left');
      expect(followed).toEqual([...deployment, ...disaster]);
      expect(await hosts.run('a', `synod job show ${jobId}`)).toContain('succeeded');
      const useSecret = `synod run --secret PASSWORD=cluster:password -- sh -c 'test "$PASSWORD" = hunter2-hunter2 && hostname'`;
      expect(await hosts.run('a', useSecret)).toMatch(/^[de]\n$/);
      await until('three members that vote', async () => {
        const status = await hosts.run('a', 'synod cluster status --output json');
        const { members } = JSON.parse(status) as { members: { learner?: boolean; role: string }[] };
        return members.filter(({ learner, role }) => !learner && role !== 'unreachable').length === 3 || undefined;
      });
      await inConsul('synod-coordinator', COORDINATORS);
    });

    // This test reinstalls the same package. The specs in `upgrades` cover changes of version.
    it('the commands for an upgrade take a backup, restart the coordinators and one agent, and return that agent to work', async () => {
      const pidOf = (host: string) =>
        textOf(host, `/run/units/synod-${AGENTS.includes(host) ? 'worker-agent' : 'coordinator'}.pid`);
      const before = HOSTS.map(pidOf);
      await Promise.all(HOSTS.map((host) => hosts.run(host, 'ln -s synod_*.deb synod.deb')));

      await follow('How to upgrade');
      expect(followed).toEqual([...deployment, ...disaster, ...upgrade]);
      expect(HOSTS.filter((host) => !before.includes(pidOf(host)))).toEqual([...COORDINATORS, 'd']);
      const verify = `synod cluster verify-backup ${BACKUPS}/before-upgrade.backup`;
      expect(await hosts.run('a', `SYNOD_BACKUP_KEY_FILE=/etc/synod/backup.key ${verify}`)).toContain('is intact');
      await hosts.run('a', 'synod worker drain e --wait');
      expect(await hosts.run('a', 'synod run -- hostname')).toBe('d\n');
    });

    it('a coordinator that joined with synod setup continues alone after one start with recover: true', async () => {
      const untilStatusAnswers = () =>
        until('the cluster to answer', () => hosts.run('a', 'synod cluster status').catch(() => undefined));
      for (const host of ['a', 'c']) await hosts.run(host, KILL_COORDINATOR);
      await hosts.run('b', `echo 'recover: true' >> ${CONFIG}; systemctl restart synod-coordinator`);
      await untilStatusAnswers();
      expect(await hosts.run('a', 'synod run -- echo recovered')).toBe('recovered\n');

      await hosts.run('b', `sed -i '/^recover:/d' ${CONFIG}; systemctl restart synod-coordinator`);
      await untilStatusAnswers();
      expect(await hosts.run('a', 'synod run -- echo restarted')).toBe('restarted\n');
    });
  },
);

(missing === undefined ? describe : describe.skip)('two hosts with the .deb', () => {
  let hosts: DebianHosts;

  beforeAll(async () => {
    hosts = await DebianHosts.open(['a', 'b'], consul);
    expect(await runToEnd(process.execPath, ['tools/packaging/deb.mjs', hosts.shared])).toMatchObject({ status: 0 });
    for (const host of ['a', 'b']) await hosts.run(host, 'dpkg -i /run/shared/*.deb');
  });
  afterAll(() => hosts.close());

  it('synod setup gives --token-listen and --console-url to coordinators only, and refuses the port for joining', async () => {
    const flags = '--token-listen 0.0.0.0:7701 --console-url https://synod.example.org';
    await expect(hosts.run('a', 'synod setup init --token-listen 0.0.0.0:7601')).rejects.toThrow('another purpose');
    await hosts.run('a', `synod setup init ${flags}`);
    const admin = '--config /etc/synod/admin.yaml';
    const token = (await hosts.run('a', `synod token bootstrap ${admin} --data /var/lib/synod-coordinator`)).trim();
    const joinAs = async (role: string) => {
      const joinToken = await hosts.run('a', `SYNOD_TOKEN=${token} synod cluster invite ${admin} --role ${role}`);
      return hosts.run('b', `synod setup join ${joinToken.trim()} ${flags}`);
    };
    await expect(joinAs('agent')).rejects.toThrow('--token-listen is for coordinators');
    await joinAs('coordinator');
    for (const host of ['a', 'b']) {
      const whoami = `SYNOD_TOKEN=${token} synod whoami --address ${host}:7701 --tls-ca /etc/synod/admin/ca.pem`;
      expect(await hosts.run('a', whoami)).toContain('role admin');
      expect(readFileSync(hosts.pathOf(host, CONFIG), 'utf8')).toContain('console-url: https://synod.example.org');
    }
  });
});
