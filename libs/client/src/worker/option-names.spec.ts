import { TestClient } from '../testing.js';
import { SynodWorker } from './worker.js';

const handlers = { echo: () => 1 };

it.each([
  [{ address: 'production:7401' }, "has no option address: write addresses: ['host:port']"],
  [{ concurrency: 1 }, 'has no option concurrency: write capacity'],
  [{ queues: ['mail'] }, 'has no option queues'],
  [{ midleware: [] }, 'has no option midleware: check its name'],
])('a worker refuses the option %j, which it would ignore', (given, message) => {
  expect(() => new SynodWorker({ handlers, ...given })).toThrow(message);
});

it('a test client refuses an option that it would ignore, unless that option is undefined', () => {
  const create = (given: object) => () => new TestClient({ handlers, ...given });
  expect(create({ interruptStep: true })).toThrow('a test client has no option interruptStep');
  expect(create({ interruptStep: undefined })).not.toThrow();
});

it.each([[5_000], [{ timeout: 5_000 }], [{ graceMs: '5000' }], [{ graceMs: NaN }]])(
  'stop(%p) is refused, because the worker would wait without a time limit',
  async (given) => {
    await expect(new SynodWorker({ handlers }).stop(given as never)).rejects.toMatchObject({ code: 'invalidArgument' });
  },
);

it('stop works as the listener of a signal, which gets the name of the signal', async () => {
  const worker = new SynodWorker({ handlers });
  await worker.stop('SIGTERM' as never);
  await expect(worker.stopped).resolves.toBeUndefined();
});
