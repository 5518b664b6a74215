import { valueStoreSetup } from './value-store.js';

test('a service with an S3 store gets the AWS variables of the shell, and no others', () => {
  const env = {
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'a"b$c',
    AWS_PROFILE: 'in-home',
    GITHUB_TOKEN: 'other',
  };
  const { location, directory, variables = '' } = valueStoreSetup('s3://jobs/synod/', env);
  expect({ location, directory }).toEqual({ location: 's3://jobs/synod', directory: undefined });
  expect(variables.split('\n').filter((line) => /^\w/.test(line))).toEqual([
    'AWS_ACCESS_KEY_ID="id"',
    'AWS_SECRET_ACCESS_KEY="a\\"b\\$c"',
  ]);
});

test('a service with an S3 store gets the settings and the files of the AWS command line', () => {
  const env = {
    AWS_DEFAULT_REGION: 'eu-west-1',
    AWS_REQUEST_CHECKSUM_CALCULATION: 'when_supported',
    AWS_CA_BUNDLE: '/etc/ssl/store.pem',
    AWS_CONFIG_FILE: '/etc/synod/aws-config',
    AWS_SHARED_CREDENTIALS_FILE: '/etc/synod/aws-keys',
    AWS_PROFILE: 'store',
  };
  const { variables } = valueStoreSetup('s3://jobs', env);
  for (const [name, value] of Object.entries(env)) expect(variables).toContain(`\n${name}="${value}"\n`);
});

test('a service with a directory store may write to that directory, and gets no variables', () => {
  expect(valueStoreSetup('/mnt/values/', { AWS_REGION: 'x' })).toEqual({
    location: '/mnt/values',
    directory: '/mnt/values',
  });
});

test.each([
  ['gs://jobs', {}],
  ['/home/ann/values', {}],
  ['/tmp', {}],
  ['/mnt/my values', {}],
  ['s3://jobs', { AWS_SESSION_TOKEN: 'brief' }],
  ['s3://jobs', { AWS_CA_BUNDLE: '/root/ca.pem' }],
  ['s3://jobs', { AWS_CONFIG_FILE: '~/.aws/config' }],
])('the store %s is refused with the variables %j, because the service could not use it', (text, env) => {
  expect(() => valueStoreSetup(text, env)).toThrow(expect.objectContaining({ code: 'invalidValue' }) as Error);
});
