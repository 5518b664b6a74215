import { withEnvironment } from './environment.js';
import { queueNameOf } from './names.js';

it('the variables give the options that the program leaves out', () => {
  const env = {
    SYNOD_BULLMQ_PREFIX: 'shop',
    SYNOD_BULLMQ_SHARED_QUEUES: 'true',
    SYNOD_BULLMQ_INHERIT_LIMIT_KEY: '1',
    SYNOD_BULLMQ_PREFETCH: 'False',
  };
  const options = { prefix: 'shop', sharedQueues: true, inheritLimitKey: true, prefetch: false };
  expect(withEnvironment({}, env)).toEqual(options);
  expect(withEnvironment({ prefix: 'shop', prefetch: true }, env)).toEqual({ ...options, prefetch: true });
});

it('empty variables, and those of a Kubernetes service, set nothing', () => {
  const env = {
    SYNOD_BULLMQ_PREFIX: '',
    SYNOD_BULLMQ_SHARED_QUEUES: '',
    SYNOD_BULLMQ_LIMIT_KEY: '',
    SYNOD_BULLMQ_WEB_SERVICE_HOST: '10.0.0.1',
    SYNOD_BULLMQ_PORT_80_TCP: 'tcp://10.0.0.1:80',
  };
  expect(withEnvironment({}, env)).toEqual({});
});

it.each([
  ['SYNOD_BULLMQ_PERFIX', 'shop', 'is not a variable of Synod'],
  ['SYNOD_BULLMQ_PREFIX', 'shop.eu', 'must be 1 to 40 letters'],
  ['SYNOD_BULLMQ_SHARED_QUEUES', 'ture', 'must be true or false'],
  ['SYNOD_BULLMQ_LIMIT_KEY', '/no/keys.js', "names /no/keys.js, which can't be loaded"],
])('%s=%s is refused with an error that names the variable', (name, value, reason) => {
  expect(() => withEnvironment({}, { [name]: value })).toThrow(`${name} ${reason}`);
});

it('a prefix in the program that differs from the variable is refused', () => {
  expect(() => withEnvironment({ prefix: 'shop' }, { SYNOD_BULLMQ_PREFIX: 'staging' })).toThrow('remove one of them');
});

it("a queue's name starts with the prefix, even if the queue has its own prefix or a long name", () => {
  const longest = 'p'.repeat(40);
  expect(queueNameOf('mail', 'bull', 'shop')).toBe('shop.mail');
  expect(queueNameOf('mail', '{app}', 'shop')).toMatch(/^shop\._app_mail-[\da-f]{12}$/);
  expect(queueNameOf('m'.repeat(60), 'bull', longest)).toMatch(new RegExp(`^${longest}\\.m+-[\\da-f]{12}$`));
});
