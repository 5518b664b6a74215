import { OPTION_VARIABLES } from './option-variables.js';

/** Access tokens are never inherited, although some of them are options only of clients. */
const TOKEN_VARIABLE = /^SYNOD_(\w+_)?TOKEN$/;

/** The options that say where the cluster is and how to verify it. */
const CONNECTION_VARIABLES = ['SYNOD_COORDINATORS', 'SYNOD_TLS_CA', 'SYNOD_INSECURE'];

/** The paths of the agent's certificate and key. Only a job of the agent's own user can connect with these files. */
const CERTIFICATE_VARIABLES = ['SYNOD_TLS_CERT', 'SYNOD_TLS_KEY'];

const PROXY_VARIABLES = ['HTTP_PROXY', 'HTTPS_PROXY', 'FTP_PROXY', 'ALL_PROXY', 'NO_PROXY'];

/** What a job of another user inherits without `--keep-env`. A final `*` stands for any rest of a name. */
const KEPT_FOR_OTHER_USERS = [
  'PATH',
  'SHELL',
  'TMPDIR',
  'HOSTNAME',
  'TERM',
  'TZ',
  'LANG',
  'LANGUAGE',
  'LC_*',
  ...PROXY_VARIABLES,
  ...PROXY_VARIABLES.map((name) => name.toLowerCase()),
  'NODE_USE_ENV_PROXY',
  'SSL_CERT_FILE',
  'SSL_CERT_DIR',
  'NODE_EXTRA_CA_CERTS',
  'NODE_USE_SYSTEM_CA',
  'REQUESTS_CA_BUNDLE',
  'CURL_CA_BUNDLE',
  'AWS_CA_BUNDLE',
  'GIT_SSL_CAINFO',
  'PIP_CERT',
  'GRPC_DEFAULT_SSL_ROOTS_FILE_PATH',
  // Without this variable, a job would see the GPUs that the operator has hidden from the agent.
  'CUDA_VISIBLE_DEVICES',
  // Clients of Kubernetes need these two to use the service account of the agent's pod.
  'KUBERNETES_SERVICE_HOST',
  'KUBERNETES_SERVICE_PORT',
  'SYNOD_ADDRESS',
  ...CONNECTION_VARIABLES,
];

/** The names of the agent's variables that jobs don't inherit. */
export interface WithheldVariables {
  readonly fromAllJobs: readonly string[];
  /** Withheld in addition to `fromAllJobs`. */
  readonly fromOtherUsers: readonly string[];
}

/**
 * Returns the variables that a job of the agent's own user inherits: all but the options of coordinators and agents.
 * Call it once: reading `process.env` is slow.
 */
export function inheritedEnvironment(agentEnv: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(agentEnv).filter(([name]) => isInherited(name)));
}

/** Narrows the result of {@link inheritedEnvironment} for a job of another user. `keepEnv` is the agent's option. */
export function otherUserEnvironment(inherited: NodeJS.ProcessEnv, keepEnv: readonly string[] = []): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(inherited).filter(([name]) => isKept(name, keepEnv)));
}

export function withheldVariables(agentEnv: NodeJS.ProcessEnv, keepEnv: readonly string[] = []): WithheldVariables {
  const names = Object.keys(agentEnv).sort();
  // A job of another user gets these from its own account.
  const replaced = ['HOME', 'USER', 'LOGNAME'];
  return {
    fromAllJobs: names.filter((name) => !isInherited(name)),
    fromOtherUsers: names.filter((name) => isInherited(name) && !isKept(name, keepEnv) && !replaced.includes(name)),
  };
}

function isInherited(name: string): boolean {
  if (CONNECTION_VARIABLES.includes(name) || CERTIFICATE_VARIABLES.includes(name)) return true;
  return !OPTION_VARIABLES.has(name) && !TOKEN_VARIABLE.test(name);
}

function isKept(name: string, keepEnv: readonly string[]): boolean {
  const matches = (pattern: string) =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
  return KEPT_FOR_OTHER_USERS.some(matches) || keepEnv.some(matches);
}
