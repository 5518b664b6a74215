import { option } from './option.js';
import { UsageError } from './usage-error.js';

/** The `--log-level` option, which every app has. */
export const LOG_OPTIONS = {
  logLevel: option.choice({
    summary: 'Minimum level to log (JSON lines on stderr)',
    choices: ['debug', 'info', 'warn', 'error', 'silent'],
    default: 'info',
    group: 'General',
  }),
};

/**
 * The TLS options for all of an app's servers and connections. {@link rpcSecurity} converts their values for
 * `libs/rpc`.
 */
export const SECURITY_OPTIONS = {
  tlsCert: option.string({ summary: 'TLS certificate of this process (PEM)', valueName: 'file', group: 'Security' }),
  tlsKey: option.string({ summary: 'Private key of --tls-cert (PEM)', valueName: 'file', group: 'Security' }),
  tlsCa: option.string({ summary: 'CA certificate used to verify peers (PEM)', valueName: 'file', group: 'Security' }),
  insecure: option.boolean({
    summary: 'Allow non-loopback addresses without TLS. Anyone who can reach them can run commands',
    group: 'Security',
  }),
};

/** The security options for the cluster's own processes, which also have to authenticate each other. */
export const PEER_OPTIONS = {
  ...SECURITY_OPTIONS,
  clusterKeyFile: option.string({
    summary:
      'File with a secret shared by all processes of the cluster, for a single host or a network without TLS. ' +
      'Callers without it cannot pose as coordinators or workers. Must be readable only by its owner and group',
    valueName: 'file',
    group: 'Security',
  }),
  allowUnidentified: option.boolean({
    summary:
      'Also accept coordinators and workers that have no role in their certificate or lack the cluster key. Use ' +
      'it while rolling out either to a running cluster',
    group: 'Security',
  }),
};

interface SecurityValues {
  readonly tlsCert: string | undefined;
  readonly tlsKey: string | undefined;
  readonly tlsCa: string | undefined;
  readonly insecure: boolean;
  readonly clusterKeyFile?: string | undefined;
  readonly allowUnidentified?: boolean;
}

/** Converts the resolved security options to the `RpcSecurity` of `libs/rpc`. */
export function rpcSecurity(values: SecurityValues): {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaFile?: string;
  readonly insecure: boolean;
  readonly clusterKeyFile?: string;
  readonly allowUnidentified?: boolean;
} {
  return {
    ...(values.tlsCert === undefined ? {} : { tlsCertFile: values.tlsCert }),
    ...(values.tlsKey === undefined ? {} : { tlsKeyFile: values.tlsKey }),
    ...(values.tlsCa === undefined ? {} : { tlsCaFile: values.tlsCa }),
    ...(values.clusterKeyFile === undefined ? {} : { clusterKeyFile: values.clusterKeyFile }),
    ...(values.allowUnidentified === true ? { allowUnidentified: true } : {}),
    insecure: values.insecure,
  };
}

/** The options for connecting to Consul. */
export const CONSUL_OPTIONS = {
  consul: option.url({ summary: "URL of this host's Consul agent, such as http://127.0.0.1:8500", group: 'Consul' }),
  consulToken: option.string({ summary: 'ACL token for Consul', secret: true, valueName: 'token', group: 'Consul' }),
  consulDatacenter: option.string({ summary: "Consul datacenter; defaults to the agent's own", group: 'Consul' }),
  consulPrefix: option.string({
    summary: 'Prefix of the Consul service names, as in synod-worker',
    default: 'synod',
    pattern: /^[a-z0-9](?:[a-z0-9-]{0,40}[a-z0-9])?$/,
    patternText: '1 to 42 of a-z, 0-9 and inner dashes',
    group: 'Consul',
  }),
  consulCa: option.string({
    summary: 'CA certificate used to verify Consul over HTTPS (PEM)',
    valueName: 'file',
    group: 'Consul',
  }),
  consulCert: option.string({
    summary: 'Client certificate for a Consul that requires mutual TLS (PEM); needs --consul-key',
    valueName: 'file',
    group: 'Consul',
  }),
  consulKey: option.string({ summary: 'Private key of --consul-cert (PEM)', valueName: 'file', group: 'Consul' }),
};

export interface ConsulValues {
  readonly consulToken: string | undefined;
  readonly consulDatacenter: string | undefined;
  readonly consulPrefix: string;
  readonly consulCa: string | undefined;
  readonly consulCert: string | undefined;
  readonly consulKey: string | undefined;
}

/**
 * Converts the Consul options to the settings of the Consul node store in `libs/discovery`. Throws UsageError if only
 * one of certificate and key is given, or if TLS files are given for a URL that isn't https.
 */
export function consulSettings(
  url: string,
  values: ConsulValues,
): {
  readonly url: string;
  readonly token: string | undefined;
  readonly datacenter: string | undefined;
  readonly prefix: string;
  readonly caFile: string | undefined;
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
} {
  const { consulCa, consulCert, consulKey } = values;
  if ((consulCert === undefined) !== (consulKey === undefined)) {
    const [given, missing] =
      consulKey === undefined ? ['--consul-cert', '--consul-key'] : ['--consul-key', '--consul-cert'];
    throw new UsageError({ code: 'invalidCombination', option: given }, `${given} needs ${missing} too`);
  }
  if (!/^https:/i.test(url) && (consulCa ?? consulCert) !== undefined) {
    const given = consulCa === undefined ? '--consul-cert' : '--consul-ca';
    const text = `${given} is for https, and --consul is ${new URL(url).origin}: write https:// there, or leave ${given} out`;
    throw new UsageError({ code: 'invalidCombination', option: given }, text);
  }
  return {
    url,
    token: values.consulToken,
    datacenter: values.consulDatacenter,
    prefix: values.consulPrefix,
    caFile: consulCa,
    certFile: consulCert,
    keyFile: consulKey,
  };
}
