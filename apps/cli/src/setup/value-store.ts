import { resolve } from 'node:path';
import { UsageError } from '@synod/config';
import type { Environment } from '@synod/config';
import { parseLocation } from '@synod/value-store';

/** What a coordinator's service needs to use a value store. */
export interface ValueStoreSetup {
  readonly location: string;
  /** The directory that the service must be allowed to write to. */
  readonly directory?: string;
  /** The content of the service's file of variables. */
  readonly variables?: string;
}

/** The unit's sandbox hides these directories from the service. */
const HIDDEN = /^\/(home|root|run\/user|tmp|var\/tmp)(\/|$)/;
/** Other characters would need quoting in a systemd unit. */
const PLAIN_PATH = /^[\w./@+:=,-]+$/;
const SETTING_VARIABLES = [
  'AWS_ENDPOINT_URL',
  'AWS_ENDPOINT_URL_S3',
  'AWS_REGION',
  'AWS_DEFAULT_REGION',
  'AWS_REQUEST_CHECKSUM_CALCULATION',
];
const PROFILE_FILE_VARIABLES = ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE'];
const FILE_VARIABLES = ['AWS_CA_BUNDLE', ...PROFILE_FILE_VARIABLES];
const KEY_VARIABLES = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];

/** Checks the value of `--value-store`. For S3, the service gets the AWS variables in `env`. Throws UsageError. */
export function valueStoreSetup(text: string, env: Environment): ValueStoreSetup {
  const location = parseLocation(text);
  if (location === undefined) throw invalid('must be s3://BUCKET/PREFIX or a directory');
  const { kind, name } = location;
  if (kind === 's3') return { location: name, variables: awsVariables(env) };
  if (HIDDEN.test(name))
    throw invalid(`can't be ${name}, which the service doesn't see: use a directory such as /mnt/values`);
  if (!PLAIN_PATH.test(name)) throw invalid('must be a path without spaces, quotes and other special characters');
  return { location: name, directory: name };
}

function awsVariables(env: Environment): string {
  if (env['AWS_SESSION_TOKEN']) {
    throw invalid(
      'would get the temporary credentials of this shell: set lasting ones, or unset them to use the host’s role',
    );
  }
  const names = [...SETTING_VARIABLES, ...KEY_VARIABLES, ...FILE_VARIABLES];
  // The service doesn't see the profiles in this user's home directory.
  if (PROFILE_FILE_VARIABLES.some((name) => env[name])) names.push('AWS_PROFILE');
  const lines = names.map((name) => {
    const text = env[name];
    const value = text && FILE_VARIABLES.includes(name) ? visiblePath(name, text) : text;
    return value ? `${name}="${value.replace(/["\\$`]/g, '\\$&')}"\n` : `#${name}=\n`;
  });
  return `# Written by synod setup. The coordinator reaches its value store with these variables.\n${lines.join('')}`;
}

function visiblePath(variable: string, text: string): string {
  const path = resolve(text);
  if (!HIDDEN.test(path) && !text.startsWith('~')) return path;
  throw invalid(
    `would get ${variable}=${text}, which the service doesn't see: move the file to /etc/synod, or unset the variable`,
  );
}

function invalid(problem: string): UsageError {
  return new UsageError({ code: 'invalidValue', option: '--value-store' }, `--value-store ${problem}`);
}
