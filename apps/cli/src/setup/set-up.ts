import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { AUTHORITY_LIFETIME_MS, CERTIFICATE_LIFETIME_MS, MEMBER_ID, type JoinToken } from '@synod/base';
import { UsageError } from '@synod/config';
import { stringify } from 'yaml';
import { CliError } from '../errors/failure.js';
import { ask, orderCertificate } from '../tls/order-certificate.js';
import {
  certificateFiles,
  refuseToReplace,
  writeCertificate,
  writeFiles,
  type CertificateFiles,
} from '../tls/tls-files.js';
import { checkedSubject, subjectHere, type Subject } from '../tls/tls-subject.js';
import { CONFIG_DIRECTORY, HostService, type ServiceRole } from './host-service.js';
import { newSecretsKey, provideKeyFile } from './secrets-key.js';
import { addressOf, PORTS, serviceOptions, tlsOptions } from './service-options.js';
import type { ValueStoreSetup } from './value-store.js';

export interface SetupFlags {
  readonly name?: string;
  readonly host?: readonly string[];
  readonly consul?: string;
  readonly replaces?: string;
  readonly outboundProxy?: string;
  readonly valueStore?: ValueStoreSetup;
  readonly tokenListen?: string;
  readonly consoleUrl?: string;
  readonly start: boolean;
}

export interface SetupOutcome {
  readonly unit: string;
  readonly id: string;
  readonly config: string;
  /** The file with the AWS variables, for a coordinator with an S3 store. */
  readonly variables?: string;
  readonly started: boolean;
}

/** The CLI configuration file that `setup init` writes, with the cluster's address and an admin certificate. */
export const ADMIN_CONFIG = join(CONFIG_DIRECTORY, 'admin.yaml');

const READY_TIMEOUT_MS = 120_000;
const POLL_INTERVAL_MS = 200;

/** Implements `setup init`: creates a CA and a single-coordinator cluster whose coordinator holds the CA key. */
export async function setUpFirst(flags: SetupFlags): Promise<SetupOutcome> {
  const subject = subjectOf('coordinator', flags);
  const service = new HostService('coordinator');
  await service.prepare();
  const keyFile = join(service.directory, 'ca.key');
  await refuseToReplace(keyFile);
  const { createAuthority, issueCertificate } = await import('@synod/certificates');
  const authority = await createAuthority(AUTHORITY_LIFETIME_MS);
  const issue = async (to: Subject, directory: string): Promise<CertificateFiles> => {
    const paths = certificateFiles(directory, to.name);
    const issued = await issueCertificate(authority, { ...to, validForMs: CERTIFICATE_LIFETIME_MS });
    await writeCertificate(paths, { ...issued, ca: authority.cert });
    return paths;
  };
  const files = await issue(subject, service.directory);
  const admin = await issue(checkedSubject('client', 'admin'), join(CONFIG_DIRECTORY, 'admin'));
  const address = addressOf(subject, PORTS.coordinator);
  await writeFiles(CONFIG_DIRECTORY, { 'admin.yaml': stringify({ address, ...tlsOptions(admin) }) });
  await writeFiles(service.directory, { 'ca.key': authority.key });
  await service.configure({
    ...serviceOptions(subject, files, flags.consul),
    'tls-ca-key': keyFile,
    'secrets-key-file': await provideKeyFile(service.directory, newSecretsKey()),
    'outbound-proxy': flags.outboundProxy,
    ...coordinatorOptions(flags),
  });
  return finish(service, subject, flags);
}

/** Implements `setup join`: sets up the service for the join token's role, in the cluster that issued the token. */
export async function setUpJoining(joinToken: JoinToken, flags: SetupFlags): Promise<SetupOutcome> {
  const { role, invitation } = joinToken;
  const { replaces, consul, outboundProxy } = flags;
  if (role === 'client')
    throw invalidOption('word', 'this join token is for a client, which is not a service: use synod tls join');
  const [misplaced] =
    Object.entries({ replaces, ...coordinatorOptions(flags) }).find(([, value]) => value !== undefined) ?? [];
  if (role !== 'coordinator' && misplaced !== undefined)
    throw invalidOption(
      `--${misplaced}`,
      `--${misplaced} is for coordinators, and this join token is for the role ${role}`,
    );
  if (role === 'registry' && outboundProxy !== undefined)
    throw invalidOption(
      '--outbound-proxy',
      '--outbound-proxy is for coordinators and agents, and this join token is for a registry',
    );
  const subject = subjectOf(role, flags);
  const service = new HostService(role);
  await service.prepare();
  const files = certificateFiles(service.directory, subject.name);
  const { coordinators, secretsKeys, ...delivery } = await orderCertificate(joinToken, subject);
  await writeCertificate(files, delivery);
  const cluster =
    role === 'coordinator'
      ? {
          join: coordinators,
          'join-token': invitation,
          replaces,
          'secrets-key-file': await provideKeyFile(service.directory, secretsKeys),
          ...coordinatorOptions(flags),
        }
      : { coordinators };
  await service.configure({ ...serviceOptions(subject, files, consul), ...cluster, 'outbound-proxy': outboundProxy });
  return finish(service, subject, flags);
}

/** Returns the configuration keys for the flags that only coordinators take. */
function coordinatorOptions({ valueStore, tokenListen, consoleUrl }: SetupFlags): Record<string, string | undefined> {
  return { 'value-store': valueStore?.location, 'token-listen': tokenListen, 'console-url': consoleUrl };
}

function subjectOf(role: ServiceRole, { name, host }: SetupFlags): Subject {
  const subject = subjectHere(role, name, host);
  if (role === 'agent' ? !subject.name.endsWith('*') : MEMBER_ID.test(subject.name)) return subject;
  throw invalidOption('--name', `${subject.name} can't be its id: give a --name of a-z, 0-9 and inner dashes`);
}

async function finish(
  service: HostService,
  subject: Subject,
  { start, valueStore }: SetupFlags,
): Promise<SetupOutcome> {
  if (valueStore !== undefined) await service.allowValueStore(valueStore);
  if (start) await service.start();
  if (start && subject.role === 'coordinator') await untilReady(service, subject);
  const variables = valueStore?.variables === undefined ? {} : { variables: service.variablesFile };
  return { unit: service.unit, id: subject.name, config: service.configFile, ...variables, started: start };
}

/** Waits until the coordinator is ready, because the user's next command will need it. */
async function untilReady(service: HostService, { name }: Subject): Promise<void> {
  const files = certificateFiles(service.directory, name);
  const tls = { cert: await readFile(files.cert), key: await readFile(files.key), ca: await readFile(files.ca) };
  const advice = `journalctl -u ${service.unit} says why; its options are in ${service.configFile}`;
  for (const endMs = performance.now() + READY_TIMEOUT_MS; performance.now() < endMs;) {
    const answer = await ask(`127.0.0.1:${PORTS.http}`, { ...tls, path: '/readyz' }).catch(() => undefined);
    if (answer?.status === 200) return;
    if (!(await service.isActive())) throw new CliError('childFailed', `${service.unit} has ended: ${advice}`);
    await pause(POLL_INTERVAL_MS);
  }
  throw new CliError(
    'notReady',
    `${service.unit} runs, and is not ready yet: ${advice}. If the cluster has millions of jobs, it may still be fetching them: synod cluster status shows its progress`,
  );
}

function invalidOption(option: string, message: string): UsageError {
  return new UsageError({ code: 'invalidValue', option }, message);
}
