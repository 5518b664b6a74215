import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findConsul } from '@synod/conformance';
import { ROOT } from '../harness/processes.js';
import { snippetsOf } from '../harness/snippets.js';
import type { Snippet } from '../harness/snippets.js';
import { Guest } from './guest.js';

export const COORDINATOR = 'synod-coordinator';
export const AGENT = 'synod-worker-agent';
const API = 'https://a:7501';

const CONSUL_UNIT = `
[Service]
ExecStart=consul agent -dev -log-level warn -hcl 'disable_update_check = true'
[Install]
WantedBy=multi-user.target
`;

/** Gives curl the certificate and the token of `synod login`. Under emulation, curl starts far sooner than `synod`. */
const CONFIGURE_CURL = `
cat > .curlrc << END
silent
show-error
fail-with-body
cacert /etc/synod/admin/ca.pem
cert /etc/synod/admin/admin.pem
key /etc/synod/admin/admin.key
oauth2-bearer $(sed -n 's/^token: //p' .config/synod/contexts/default.yaml)
END`;

/** The fields of the HTTP API's job that the tests read. */
export interface HttpJob {
  readonly state: string;
  readonly attempts: readonly { readonly state: string; readonly message: string }[];
}

/** Returns the code blocks under a heading of a page in docs/operating. */
export function blocksOf(page: string, heading: string): Snippet[] {
  const blocks = snippetsOf(readFileSync(join(ROOT, 'docs/operating', page), 'utf8'));
  const found = blocks.filter((block) => block.heading === heading);
  if (found.length === 0) throw new Error(`${page} has no code under "${heading}"`);
  return found;
}

/** Returns the path of a version's `.deb` in a folder of packages. */
export function debIn(folder: string, version: string): string {
  return join(folder, `synod_${version}_amd64.deb`);
}

/** A guest that plays two hosts of the manual's deployment: the first coordinator `a`, and the agent `d`. */
export class SynodHost {
  private constructor(readonly guest: Guest) {}

  /** Boots a guest that has Node, Python, a running Consul agent and `files`. Synod is not installed yet. */
  static async start(files: Readonly<Record<string, string>>): Promise<SynodHost> {
    const consul = findConsul();
    if (!('path' in consul)) throw new Error(consul.missing);
    const guest = await Guest.start({
      hostName: 'a',
      packages: ['python3-venv'],
      files: { '/usr/local/bin/node': process.execPath, '/usr/local/bin/consul': consul.path, ...files },
    });
    await guest.write('/etc/systemd/system/consul.service', CONSUL_UNIT);
    await guest.run('systemctl enable --now consul');
    return new SynodHost(guest);
  }

  /** Types the commands that deployment.md gives for the hosts `a` and `d`, and returns the last block's output. */
  async deploy(): Promise<string> {
    let printed = '';
    for (const { words, text } of blocksOf('deployment.md', 'Set it up')) {
      if (!/^on=.*[ad]/.test(words.join())) continue;
      const [agentToken = ''] = /^synod1\/agent\S+/m.exec(printed) ?? [];
      printed = await this.guest.run(text.replace('AGENT_TOKEN', agentToken));
    }
    await this.guest.run(CONFIGURE_CURL);
    return printed;
  }

  /** Configures the agent to enforce resource limits (see services.md), and to keep jobs running when it restarts. */
  async enableLimits(): Promise<void> {
    await this.guest.write(`/etc/systemd/system/${AGENT}.service.d/override.conf`, '[Service]\nDelegate=yes\n');
    await this.guest.run(`
      printf '%s\\n' 'cgroup: auto' 'on-stop: keep' 'restart-grace: 1m' >> /etc/synod/worker-agent.yaml
      systemctl daemon-reload`);
    await this.restart(AGENT);
  }

  async restart(unit: string): Promise<void> {
    await this.guest.run(`systemctl restart ${unit}`);
    await this.untilReady(unit);
  }

  /** Kills a unit's main process, and waits until systemd has replaced it. */
  async crash(unit: string): Promise<void> {
    const pid = await this.pidOf(unit);
    await this.guest.run(`kill -KILL ${pid}`);
    await this.guest.until(`systemctl show --value -p MainPID ${unit} | grep -vx -e 0 -e ${pid}`);
    await this.untilReady(unit);
  }

  async pidOf(unit: string): Promise<string> {
    return (await this.guest.run(`systemctl show --value -p MainPID ${unit}`)).trim();
  }

  untilReady(unit: string): Promise<void> {
    return this.untilLogged(unit, '"ready":true');
  }

  /** Waits until the journal has `text` from the unit's current main process. */
  async untilLogged(unit: string, text: string): Promise<void> {
    const pid = `$(systemctl show --value -p MainPID ${unit})`;
    await this.guest.until(`journalctl --boot --output cat _PID=${pid} | grep -F '${text}'`);
  }

  get(path: string): Promise<string> {
    return this.guest.run(`curl '${API}${path}'`);
  }

  /** Waits until the response to a GET request contains `text`. */
  async untilAnswers(path: string, text: string): Promise<void> {
    await this.guest.until(`curl '${API}${path}' | grep -F '${text}'`);
  }

  async post(path: string, body: object): Promise<unknown> {
    return JSON.parse(await this.guest.run(`curl '${API}${path}' --json @- << 'END'\n${JSON.stringify(body)}\nEND`));
  }

  async submit(spec: object): Promise<string> {
    return ((await this.post('/v1/jobs', spec)) as { jobId: string }).jobId;
  }

  /** Submits a job, and waits until it has printed `started`. */
  async startJob(spec: object): Promise<string> {
    const jobId = await this.submit(spec);
    await this.untilAnswers(`/v1/jobs/${jobId}/logs`, 'started');
    return jobId;
  }

  /** Returns a job when it has finished, or as it is after a minute of the guest's time. */
  async finished(jobId: string): Promise<HttpJob> {
    return JSON.parse(await this.get(`/v1/jobs/${jobId}?wait=60s`)) as HttpJob;
  }

  /** Stops the guest. If a test has failed, its directory stays, with the journal of all boots in `journal.log`. */
  async close(): Promise<void> {
    try {
      const journal = await this.guest.run('journalctl --output short-monotonic');
      writeFileSync(join(this.guest.directory, 'journal.log'), journal);
    } finally {
      await this.guest.close();
    }
  }
}
