import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, chown, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { CliError } from '../errors/failure.js';
import { writeAtomically, type Owner } from '../io/atomic-write.js';
import type { ValueStoreSetup } from './value-store.js';

/** The directory in which the systemd units look for configuration files. */
export const CONFIG_DIRECTORY = '/etc/synod';

const JOB_USER = 'synod-agent';
const AS_ROOT = `# Written by synod setup. Jobs run as the job-user of the agent's options, who can't read its key.
[Service]
User=root
`;

const APPS = { coordinator: 'coordinator', agent: 'worker-agent', registry: 'registry' } as const;
export type ServiceRole = keyof typeof APPS;

/** A Synod systemd unit on this host that `synod setup` configures and starts. */
export class HostService {
  readonly unit: string;
  readonly configFile: string;
  /** The file with the service's environment variables, if it needs any. */
  readonly variablesFile: string;
  /** The directory for the service's certificate, accessible only to the service's user. */
  readonly directory: string;
  private owner: Owner | undefined;

  constructor(private readonly role: ServiceRole) {
    this.unit = `synod-${APPS[role]}`;
    this.directory = join(CONFIG_DIRECTORY, APPS[role]);
    this.configFile = `${this.directory}.yaml`;
    this.variablesFile = `${this.directory}.env`;
  }

  /**
   * Creates the directory for the service's certificate. Throws, without changing anything, if the systemd unit isn't
   * installed or is already configured.
   */
  async prepare(): Promise<void> {
    const { unit, configFile, directory } = this;
    if (process.getuid?.() !== 0)
      throw new CliError('fileUnreadable', `this writes to ${CONFIG_DIRECTORY} and starts ${unit}: run it as root`);
    if (existsSync(configFile))
      throw new CliError('fileExists', `${unit} is set up already: edit ${configFile}, then systemctl restart ${unit}`);
    const facts = await run('systemctl', 'show', '--property=LoadState,User', unit);
    if (!/^LoadState=loaded$/m.test(facts))
      throw new CliError('buildMissing', `systemd has no unit ${unit}: install the .deb of Synod, or that unit file`);
    const user = this.role === 'agent' ? 'root' : (/^User=(.+)$/m.exec(facts)?.[1] ?? 'root');
    if (this.role === 'agent') await run('id', JOB_USER);
    this.owner = { uid: Number(await run('id', '-u', user)), gid: Number(await run('id', '-g', user)) };
    // Set the mode explicitly: the service's user must be able to enter the directory, whatever the umask is.
    if ((await mkdir(CONFIG_DIRECTORY, { recursive: true })) !== undefined) await chmod(CONFIG_DIRECTORY, 0o755);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await chown(directory, this.owner.uid, this.owner.gid);
  }

  async configure(options: object): Promise<void> {
    const isAgent = this.role === 'agent';
    const text = stringify({ ...options, ...(isAgent ? { 'job-user': JOB_USER, 'allow-users': [JOB_USER] } : {}) });
    await writeAtomically(this.configFile, [Buffer.from(text)], this.configFile, this.owner);
    if (isAgent) await this.addToUnit(AS_ROOT);
  }

  /** Opens the unit's sandbox for a store's directory, or gives the service the variables for an S3 store. */
  async allowValueStore({ directory, variables = '' }: ValueStoreSetup): Promise<void> {
    const { owner, variablesFile } = this;
    if (directory === undefined) {
      await writeAtomically(variablesFile, [Buffer.from(variables)], variablesFile, owner);
      return this.addToUnit(`# Written by synod setup.\n[Service]\nEnvironmentFile=-${variablesFile}\n`);
    }
    // The service can't create the directory inside its sandbox. An existing directory keeps its owner.
    if (!existsSync(directory)) {
      await mkdir(dirname(directory), { recursive: true, mode: 0o755 });
      await mkdir(directory, { mode: 0o700 });
      if (owner !== undefined) await chown(directory, owner.uid, owner.gid);
    }
    await this.addToUnit(
      `# Written by synod setup.\n[Unit]\nAfter=remote-fs.target\n[Service]\nReadWritePaths=-${directory}\n`,
    );
  }

  /** Starts the unit and enables it at boot. */
  async start(): Promise<void> {
    await run('systemctl', 'enable', '--now', this.unit);
  }

  isActive(): Promise<boolean> {
    return run('systemctl', 'is-active', this.unit).then(
      () => true,
      () => false,
    );
  }

  private async addToUnit(settings: string): Promise<void> {
    const additions = `/etc/systemd/system/${this.unit}.service.d`;
    await mkdir(additions, { recursive: true });
    await writeFile(join(additions, '10-setup.conf'), settings);
    await run('systemctl', 'daemon-reload');
  }
}

async function run(program: string, ...args: string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args)).stdout;
  } catch (error) {
    const { stderr = '', message } = error as Error & { stderr?: string };
    const why = (stderr || message).trim().replaceAll('\n', ' ');
    throw new CliError('childFailed', `${[program, ...args].join(' ')} failed: ${why}`);
  }
}
