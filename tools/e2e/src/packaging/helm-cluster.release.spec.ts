import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import type { Pod, WithData } from '../harness/kubernetes/objects.js';
import { TestNode } from '../harness/kubernetes/test-node.js';
import { snippetsOf } from '../harness/snippets.js';
import { appMain, namespacesMissing, ROOT, runToEnd, until, untilPasses } from '../index.js';

const blocks = snippetsOf(readFileSync(join(ROOT, 'docs/operating/kubernetes.md'), 'utf8'));
const FOUNDERS = ['synod-coordinator-0', 'synod-coordinator-1', 'synod-coordinator-2'];
const UPGRADE = 'helm upgrade synod deploy/helm/synod -n synod --reuse-values';
const ROLLED_OUT = 'kubectl -n synod rollout status statefulset/synod-coordinator';

const found = findProgram('kubernetes.mjs');
const missing = 'missing' in found ? found.missing : namespacesMissing();
if (missing !== undefined) process.stderr.write(`skipped: the Helm chart's cluster: ${missing}\n`);

(missing === undefined ? describe : describe.skip)('the chart’s pods, and docs/operating/kubernetes.md', () => {
  let plane: ControlPlane;
  let node: TestNode;
  let firstJobId: string;

  /**
   * Runs a script as the reader of the manual. `kubectl` and `helm` are real, except for what needs a kubelet. `synod`
   * runs in the network of a coordinator and can't resolve the names of pods, as behind `kubectl port-forward`.
   */
  function attempt(script: string) {
    const prelude = `
      kubectl() {
        case $3 in
          exec) ${node.scripts}/$4.exec "\${@:6}" ;;
          port-forward) ;;
          *) command kubectl "$@" ;;
        esac
      }
      synod() { ${node.scripts}/synod-coordinator-0.net ${process.execPath} ${appMain('cli')} "$@"; }`;
    const env = { ...plane.env, XDG_CONFIG_HOME: undefined, NODE_EXTRA_CA_CERTS: undefined, REGISTRY: 'team' };
    return runToEnd('bash', ['-e', '-o', 'pipefail', '-c', `${prelude}\n${script}`], { env, cwd: plane.directory });
  }

  async function shell(script: string): Promise<string> {
    const { status, stdout, stderr } = await attempt(script);
    if (status !== 0) throw new Error(`${script}\nended with status ${status}: ${stderr}`);
    return stdout;
  }

  function follow(heading: string): Promise<string> {
    const block = blocks.find((candidate) => candidate.heading === heading && candidate.language === 'sh');
    if (block === undefined) throw new Error(`the page has no commands under ${heading}`);
    return shell(block.text);
  }

  /** Waits until the cluster has this many members, which all vote and answer, and returns their ids. */
  function untilMembers(count: number, without = ''): Promise<string[]> {
    return until(`${count} members`, async () => {
      const status = await shell('synod cluster status --output json');
      const { members } = JSON.parse(status) as { members: { id: string; role: string; learner: boolean }[] };
      const ids = members.map(({ id }) => id).sort();
      const takePart = members.every(({ role, learner }) => !learner && (role === 'leader' || role === 'follower'));
      return takePart && ids.length === count && !ids.includes(without) ? ids : undefined;
    });
  }

  async function podUids(): Promise<string[]> {
    const { items } = await plane.call<{ items: Pod[] }>('GET', '/api/v1/pods');
    return items.filter(({ spec }) => spec.restartPolicy === 'Always').map(({ metadata }) => metadata.uid);
  }

  async function certificateIn(secret: string): Promise<string | undefined> {
    return (await plane.call<WithData>('GET', `/api/v1/namespaces/synod/secrets/${secret}`)).data['tls.crt'];
  }

  async function secretsKey(): Promise<string | undefined> {
    return (await plane.call<WithData>('GET', '/api/v1/namespaces/synod/secrets/synod-secrets-key')).data[
      'secrets.key'
    ];
  }

  beforeAll(async () => {
    plane = await ControlPlane.start('path' in found ? found.path : '');
    plane.startControllers();
    node = await TestNode.start(plane);
    symlinkSync(join(ROOT, 'deploy'), join(plane.directory, 'deploy'));
  });
  afterEach(() => expect(node.failed).toEqual([]));
  afterAll(async () => {
    await node.stop();
    await plane.stop();
  });

  it('one helm install and the commands in its notes run a job', async () => {
    const notes = await follow('Install');
    const commands = notes.split('\n').filter((line) => line.startsWith('  '));
    expect(await shell(commands.join('\n'))).toMatch(/^hello$/m);
    expect(await untilMembers(3)).toEqual(FOUNDERS);
    firstJobId = (await shell('synod submit -- true')).trim();
  });

  it('a caller with a certificate but no token is refused', async () => {
    const connection = '--address localhost:7401 --tls-ca ca.crt --tls-cert tls.crt --tls-key tls.key';
    const refused = await attempt(`HOME=/nonexistent synod submit ${connection} -- true`);
    expect(refused.stderr).toContain('needs a token');
    expect(refused.status).not.toBe(0);
  });

  it('a job runs as the user 1000, and can’t read its agent’s key', async () => {
    expect(await shell(`synod run -- sh -c 'id -u; test -e /tls/tls.key && ! test -r /tls/tls.key'`)).toBe('1000\n');
  });

  it('the ServiceMonitor’s credentials read the metric for KEDA', async () => {
    await follow('Metrics');
    await shell('synod submit --queue gpu --worker-label gpu=yes -- true');
    const secret = await plane.call<WithData>('GET', '/api/v1/namespaces/synod/secrets/synod-metrics');
    const authorization = `Bearer ${Buffer.from(secret.data['token'] ?? '', 'base64').toString()}`;
    const options = `{ servername: "synod", ca: fs.readFileSync("ca.crt"), headers: ${JSON.stringify({ authorization })} }`;
    const scrape = `https.get("https://127.0.0.1:7501/metrics", ${options}, (response) => response.pipe(process.stdout))`;
    const metrics = await shell(`${node.scripts}/synod-coordinator-0.net ${process.execPath} -e '${scrape}'`);
    expect(metrics).toContain('synod_queue_startable_jobs{queue="gpu"} 1\n');
  });

  it('a coordinator whose volume is lost is replaced under a new id, also a second time', async () => {
    let lost = 'synod-coordinator-1';
    for (let round = 0; round < 2; round += 1) {
      await follow('Replace a lost volume');
      const ids = await untilMembers(3, lost);
      expect(ids).toEqual([FOUNDERS[0], expect.stringMatching(/^synod-coordinator-1-[0-9a-f]{8}$/), FOUNDERS[2]]);
      lost = ids[1] ?? '';
    }
    await shell(`synod cluster transfer --to ${lost}; synod job show ${firstJobId}; synod run -- true`);
  });

  it('an upgrade to five coordinators restarts no pod, keeps the authority and the key for secrets, and renews the certificates', async () => {
    const pods = await podUids();
    const authority = await certificateIn('synod-ca');
    const certificate = await certificateIn('synod-coordinator-tls');
    const key = await secretsKey();
    await shell('echo correct-horse | synod secret set db --queue default');
    await follow('Scale');
    expect(key).toBeDefined();
    expect(await secretsKey()).toBe(key);
    await untilMembers(5);
    expect(await podUids()).toEqual(expect.arrayContaining(pods));
    expect(await certificateIn('synod-ca')).toBe(authority);
    expect(await certificateIn('synod-coordinator-tls')).not.toBe(certificate);
    expect(await shell(`synod run --secret PW=cluster:db -- sh -c 'echo $PW | tr a-z A-Z'`)).toBe('CORRECT-HORSE\n');
    // The backups of a later test have no passphrase.
    await shell('synod secret delete db');
  });

  it('the CronJob renews the certificates', async () => {
    const certificate = await certificateIn('synod-agent-tls');
    await follow('Certificates');
    await untilPasses('a new certificate', async () => {
      expect(await certificateIn('synod-agent-tls')).not.toBe(certificate);
    });
  });

  it('a rolling update keeps the members and their jobs', async () => {
    const members = await untilMembers(5);
    const pods = await podUids();
    await shell(`kubectl -n synod rollout restart statefulset/synod-coordinator; ${ROLLED_OUT}`);
    expect((await podUids()).filter((uid) => !pods.includes(uid))).toHaveLength(5);
    expect(await untilMembers(5)).toEqual(members);
    await shell(`synod job show ${firstJobId}`);
  });

  it('a terminating agent lets its job finish, and its successor without root runs jobs', async () => {
    const waits = `sh -c 'until test -e /tmp/go; do sleep 0.1; done'`;
    const jobId = (await shell(`synod submit -- ${waits}`)).trim();
    const attempts = async () => {
      const job = await shell(`synod job show ${jobId} --output json`);
      return (JSON.parse(job) as { attempts: { state: string; workerId: string }[] }).attempts;
    };
    const { workerId } = await until('the job', async () =>
      (await attempts()).find(({ state }) => state === 'running'),
    );
    await shell(`${UPGRADE} --set agents.runAsRoot=false`);
    await untilPasses('the agent’s drain', () => {
      expect(readFileSync(join(plane.directory, `${workerId}.log`), 'utf8')).toContain('"signal":"SIGTERM"');
    });
    await shell(`kubectl -n synod exec ${workerId} -- touch /tmp/go; synod job wait ${jobId}`);
    expect(await attempts()).toMatchObject([{ state: 'succeeded', workerId }]);
    await untilPasses('an agent without root', async () => {
      await shell('synod run -- test -r /tls/tls.key');
    });
  });

  it('the cluster shrinks to three coordinators', async () => {
    const members = await untilMembers(5);
    await shell(`synod cluster remove ${members[4]}; synod cluster remove ${members[3]}
      ${UPGRADE} --set coordinators.replicas=3`);
    expect(await untilMembers(3)).toEqual(members.slice(0, 3));
    await shell('synod run -- true');
  });

  it('a scheduled backup is restored after all volumes are lost', async () => {
    await plane.call('POST', '/api/v1/namespaces/synod/persistentvolumeclaims', {
      metadata: { name: 'synod-backups' },
      spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
    });
    writeFileSync(
      join(plane.directory, 'backups.yaml'),
      blocks.find(({ heading }) => heading === 'Backups')?.text ?? '',
    );
    await shell(`${UPGRADE} -f backups.yaml; ${ROLLED_OUT}`);
    const file = await until('a backup', async () => {
      const files = await shell('kubectl -n synod exec synod-coordinator-0 -- ls /backups');
      return files.split('\n').find((name) => name.endsWith('.backup'));
    });
    await shell(`helm uninstall synod -n synod
      kubectl -n synod delete pvc -l app.kubernetes.io/instance=synod
      helm install synod deploy/helm/synod -n synod -f backups.yaml --set coordinators.replicas=1,agents.replicas=1 \\
        --set 'coordinators.extraArgs={--restore=/backups/${file}}'
      ${ROLLED_OUT}
      ${UPGRADE} -f backups.yaml; ${ROLLED_OUT}
      ${UPGRADE} --set coordinators.replicas=3`);
    await untilMembers(3);
    await shell(`synod job show ${firstJobId}; synod cluster release; synod run -- true`);
  });
});
