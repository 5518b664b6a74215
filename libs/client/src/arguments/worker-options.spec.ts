import { TestClient } from '../testing.js';
import { SynodWorker } from '../worker/worker.js';

const handlers = { echo: () => 1 };

it.each([
  [{ address: 'production:7401' }, "address is not an option here: write addresses: ['host:port']"],
  [{ concurrency: 1 }, "concurrency is not an option here: set a worker's capacity"],
  [{ queues: ['mail'] }, 'queues is not an option'],
  [{ midleware: [] }, 'midleware is not an option'],
  [{ security: { caFile: 'ca.pem' } }, 'caFile is not an option'],
])('a worker refuses the option %j, which it would ignore', (given, message) => {
  expect(() => new SynodWorker({ handlers, ...(given as object) })).toThrow(message);
});

it("a worker accepts the object with a client's options", () => {
  const connection = { addresses: ['127.0.0.1:1'], token: undefined, deadlineMs: 5_000, submitter: 'shop' };
  expect(() => new SynodWorker({ ...connection, handlers })).not.toThrow();
});

it('a test client refuses an option that it would ignore, unless that option is undefined', () => {
  const create = (given: object) => () => new TestClient({ handlers, ...given });
  expect(create({ interruptStep: true })).toThrow('interruptStep is not an option');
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
