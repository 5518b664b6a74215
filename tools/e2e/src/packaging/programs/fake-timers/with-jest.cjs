const { checks, FAKE_NOW_MS } = require('./checks.cjs');

describe.each([
  ['modern', 'before', { now: FAKE_NOW_MS }],
  ['modern', 'after', { now: FAKE_NOW_MS }],
  ['legacy', 'before', { legacyFakeTimers: true }],
  ['legacy', 'after', { legacyFakeTimers: true }],
])('%s fake timers, installed %s the import', (_, moment, options) => {
  let synod;

  beforeAll(() => {
    jest.resetModules();
    if (moment === 'before') jest.useFakeTimers(options);
    synod = { ...require('@synod/client'), ...require('@synod/client/testing') };
    if (moment === 'after') jest.useFakeTimers(options);
  });

  afterAll(() => jest.useRealTimers());

  for (const [name, check] of Object.entries(checks)) test(name, () => check(synod, jest.advanceTimersByTime));
});
