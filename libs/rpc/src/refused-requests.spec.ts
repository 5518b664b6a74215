import { STEPPED_TIME } from '@synod/testkit';
import { bidi, callUnary, invalidArgument, messagesOf, serverStream, unary } from './index.js';
import { Bench, failure } from './rpc.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

const bench = new Bench();
afterEach(() => bench.close());

const LONG = 'x'.repeat(100);
const REFUSAL = { status: 'INVALID_ARGUMENT', message: 'request: is too long' };

it('a request that its check refuses ends the call with the cause, and reaches no handler', async () => {
  const seen: unknown[] = [];
  const address = await bench.serve(
    {
      getJob: unary((request) => ({ job: { jobId: request.jobId } })),
      getJobLogs: serverStream((request) => void seen.push(request)),
      submitStream: bidi(async (stream) => {
        for await (const request of messagesOf(stream)) seen.push(request);
      }),
    },
    {
      requestCheck: () => (bytes) => {
        if (bytes.length > LONG.length) throw invalidArgument([{ field: 'request', description: 'is too long' }]);
      },
    },
  );
  const client = bench.client(address);
  expect(await callUnary(client, 'getJob', { jobId: 'j' })).toMatchObject({ job: { jobId: 'j' } });
  expect((await failure(callUnary(client, 'getJob', { jobId: LONG }))).facts).toMatchObject(REFUSAL);
  expect((await failure(messagesOf(client.getJobLogs({ jobId: LONG })).next())).facts).toMatchObject(REFUSAL);
  const stream = client.submitStream();
  stream.write({ submissions: [{ idempotencyKey: LONG }] });
  expect((await failure(messagesOf(stream).next())).facts).toMatchObject(REFUSAL);
  expect(seen).toEqual([]);
});
