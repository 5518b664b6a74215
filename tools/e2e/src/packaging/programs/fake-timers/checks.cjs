// What must hold under fake timers, whichever tool installs them. Each check gets the client's exports, and a function
// that advances the fake clock.
const assert = require('node:assert/strict');
const { randomUUID } = require('node:crypto');

/** The fake clocks start far from the real time. */
exports.FAKE_NOW_MS = Date.UTC(2001, 0, 1);

exports.checks = {
  async 'a client submits, gives up a wait at its timeout, and sees the end of a job'({ SynodClient }) {
    const client = new SynodClient();
    const { jobId } = await client.submit({ handler: { handler: 'nobody-has-it' } });
    await assert.rejects(client.wait(jobId, { timeoutMs: 20 }), { code: 'waitTimedOut' });
    const [job] = await Promise.all([client.wait(jobId), client.cancel(jobId)]);
    assert.equal(job.state, 'cancelled');
    client.close();
  },

  async 'a call survives a jump of the fake clock'({ SynodClient }, advance) {
    const client = new SynodClient();
    const status = client.clusterStatus();
    advance(3_600_000);
    assert.ok((await status).leaderId);
    client.close();
  },

  async 'a submission to a cluster that is down fails at its deadline'({ SynodClient }) {
    const client = new SynodClient({ addresses: [process.env.UNUSED_ADDRESS], deadlineMs: 300 });
    await assert.rejects(client.submit({ exec: { command: 'true' } }), { name: 'SynodClientError' });
    client.close();
  },

  async 'a worker runs a durable job and the jobs of a submitter, and stops'({
    SynodClient,
    SynodWorker,
    defineHandler,
  }) {
    const double = defineHandler('double', { queue: `fake-timers-${randomUUID()}` });
    const worker = new SynodWorker({ handlers: [double.handler(doubleDurably)] });
    await worker.start();
    const client = new SynodClient();
    try {
      assert.equal(await client.run(double.job(21)), 42);
      const submitter = client.submitter();
      const jobId = await submitter.submit(double.job(1));
      await submitter.close();
      assert.equal((await client.wait(jobId)).state, 'succeeded');
    } finally {
      client.close();
      await worker.stop();
    }
  },

  async 'a test client runs a durable job and a debounced one'({ TestClient, defineHandler }) {
    const double = defineHandler('double');
    const client = new TestClient({ handlers: [double.handler(doubleDurably)], interruptSteps: true });
    assert.equal(await client.run(double.job(2)), 4);
    assert.equal(await client.run(double.job(3, { uniqueKey: 'key', delayMs: 60_000 })), 6);
  },

  async "a test client ends a wait on either clock, and takes a job's times from the fake one"(
    { TestClient },
    advance,
  ) {
    const untilAborted = ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
    const client = new TestClient({ handlers: { untilAborted } });
    const nowMs = Date.now();
    const { jobId } = await client.submit({ handler: { handler: 'untilAborted' } });
    await assert.rejects(client.wait(jobId, { timeoutMs: 20 }), { code: 'waitTimedOut' });
    const waiting = client.wait(jobId, { timeoutMs: 600_000 });
    advance(600_000);
    await assert.rejects(waiting, { code: 'waitTimedOut' });
    await client.cancel(jobId);
    const { submittedAtMs } = await client.wait(jobId);
    // Jest's legacy timers leave the date alone.
    assert.ok(submittedAtMs >= nowMs && submittedAtMs <= Date.now());
  },
};

async function doubleDurably({ payload, step, sleep }) {
  await sleep('pause', 10);
  return step('double', () => payload * 2);
}
