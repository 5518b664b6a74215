import { inheritedEnvironment, otherUserEnvironment, withheldVariables } from './inherited-environment.js';

const environmentOf = (...names: string[]) => Object.fromEntries(names.map((name) => [name, 'value']));

const OPTIONS = ['SYNOD_CONFIG', 'SYNOD_OUTBOUND_PROXY', 'SYNOD_SMTP', 'SYNOD_SUBMIT_TOKEN', 'SYNOD_TOKEN'];
const COMMON = ['PATH', 'LC_ALL', 'https_proxy', 'NO_PROXY', 'SSL_CERT_FILE', 'SYNOD_ADDRESS', 'SYNOD_TLS_CA'];
const OTHERS = ['AWS_REGION', 'AWS_SECRET_ACCESS_KEY', 'JAVA_HOME', 'PATH_TO_KEY', 'SYNOD_MY_THING', 'SYNOD_TLS_KEY'];
const AGENT_ENV = environmentOf(...OPTIONS, ...COMMON, ...OTHERS);

test("a job of the agent's own user inherits every variable but the options and tokens", () => {
  expect(inheritedEnvironment(AGENT_ENV)).toEqual(environmentOf(...COMMON, ...OTHERS));
});

test('a job of another user inherits only the short list', () => {
  expect(otherUserEnvironment(inheritedEnvironment(AGENT_ENV))).toEqual(environmentOf(...COMMON));
});

test.each([
  [['JAVA_HOME', 'AWS', 'UNSET'], ['JAVA_HOME']],
  [['AWS_*'], ['AWS_REGION', 'AWS_SECRET_ACCESS_KEY']],
  [['*'], OTHERS],
  [['SYNOD_SMTP', 'SYNOD_TOKEN'], []],
])('with --keep-env %j, a job of another user also inherits %j, and never an option', (keepEnv, kept) => {
  expect(otherUserEnvironment(inheritedEnvironment(AGENT_ENV), keepEnv)).toEqual(environmentOf(...COMMON, ...kept));
});

test("the withheld names leave out what is kept, and what a job gets from its user's account", () => {
  expect(withheldVariables({ ...AGENT_ENV, HOME: '/root' }, ['AWS_*', 'SYNOD_*'])).toEqual({
    fromAllJobs: OPTIONS,
    fromOtherUsers: ['JAVA_HOME', 'PATH_TO_KEY'],
  });
});
