// A producer and a worker in one program, for bundling. It uses all entry points of the client, and the parts that load
// Node's modules late, such as packing files. It prints what it has seen as JSON.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { defineHandler, SynodClient, SynodClientError, SynodWorker } from '@synod/client';
import { traceAttempts, traceSubmissions } from '@synod/client/opentelemetry';
import { TestClient } from '@synod/client/testing';

const workerId = `bundled-${randomUUID()}`;
const queue = workerId;
const double = defineHandler('double', { queue });
const length = defineHandler('length', { queue });
const block = defineHandler('block', { queue });
let stepRuns = 0;

const handlers = [
  double.handler(async ({ payload, step, sleep }) => {
    const doubled = await step('double', () => {
      stepRuns += 1;
      return payload * 2;
    });
    await sleep('pause', 10);
    return doubled;
  }),
  length.handler(({ payload }) => payload.length),
  block.handler(blockUntilReported),
];

/** Blocks the event loop until the cluster shows that the standby thread has reported the block. */
function blockUntilReported() {
  const showWorker = [process.env.SYNOD_CLI, 'worker', 'show', workerId, '--output', 'json'];
  let worker;
  do {
    worker = JSON.parse(execFileSync(process.env.SYNOD_CLI_NODE, showWorker, { encoding: 'utf8' }));
  } while (!worker.schedulingReason);
  return worker.schedulingReason;
}

async function main() {
  const worker = new SynodWorker({ workerId, handlers, middleware: [traceAttempts] });
  await worker.start();
  const client = new SynodClient({ submitMiddleware: [traceSubmissions] });
  const testClient = new TestClient({ handlers });
  const error = await client.get('j999999').catch((error) => error);
  const seen = {
    doubled: await client.run(double.job(21)),
    stepRuns,
    length: await client.run(length.job('x'.repeat(100_000))),
    whileBlocked: await client.run(block.job()),
    doubledInTest: await testClient.run(double.job(2)),
    packedFiles: (await testClient.uploadFiles([process.argv[2]])).length,
    error: [error.name, error instanceof SynodClientError],
  };
  client.close();
  await worker.stop();
  console.log(JSON.stringify(seen));
}

void main();
