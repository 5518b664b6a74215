import { join } from 'node:path';
import { defineHandler, SynodWorker, workflow } from '@synod/client';
import { LocalCluster } from '../harness/cluster.js';
import { runToEnd } from '../harness/processes.js';
import { findPython, pythonCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const PRICES: Readonly<Record<string, number>> = { tea: 250, crème: 400 };
const INVOICE = { text: 'Dear Zoë', cents: 250 + 2 * 400 };

// These handlers are implemented below.
const order = defineHandler<string[], { lines: { article: string; quantity: number }[] }>('order');
const price = defineHandler<string, number>('price');
const invoice = defineHandler<string, typeof INVOICE>('invoice');
// These handlers are implemented in invoices.py. `subtotal` calls `price`.
const subtotal = defineHandler<undefined, number>('subtotal');
const greet = defineHandler<string, string>('greet');

const flowFor = (articles: string[]) =>
  workflow()
    .step('order', order.job(articles))
    .step('subtotals', subtotal.job(), { forEach: 'order.lines' })
    .step('invoice', invoice.job('Zoë'), { needs: ['subtotals'] });
const flow = flowFor(['tea', 'crème']);

const python = findPython() ?? '';

(python ? describe : describe.skip)(
  'a workflow whose TypeScript and Python steps call each other (needs Python)',
  () => {
    let cluster: LocalCluster;
    let typeScriptWorker: SynodWorker;
    let pythonWorker: WorkerProcess;

    beforeAll(async () => {
      cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
      const { addresses, client } = cluster;
      typeScriptWorker = new SynodWorker({
        addresses,
        handlers: [
          order.handler(({ payload }) => ({
            lines: payload.map((article, index) => ({ article, quantity: index + 1 })),
          })),
          price.handler(({ payload: article }) => {
            const cents = PRICES[article];
            if (cents === undefined) throw new RangeError(`${article} is not for sale`);
            return cents;
          }),
          invoice.handler(async (context) => ({
            text: await client.run(greet.job(context.payload)),
            cents: flow.resultsIn(context).subtotals?.reduce((sum, cents) => sum + cents) ?? 0,
          })),
        ],
      });
      pythonWorker = new WorkerProcess({
        command: `COORDINATOR_URL=${cluster.httpOf('c1')} ${pythonCommand(python, __dirname, 'invoices --processes 2')}`,
        workerId: 'python',
        addresses,
        logFile: join(cluster.directory, 'logs', 'python.log'),
      });
      await Promise.all([typeScriptWorker.start(), pythonWorker.untilRegistered(client)]);
    });

    afterAll(async () => {
      await Promise.all([typeScriptWorker.stop({ graceMs: 0 }), pythonWorker.kill()]);
      await cluster.stop();
    });

    it('gives its result to a TypeScript program', async () => {
      const { jobId } = await cluster.client.submit(flow.job());
      expect(await flow.result(cluster.client, jobId, 'invoice')).toEqual(INVOICE);
    });

    it('gives its result to a Python program', async () => {
      const env = { COORDINATOR_URL: cluster.httpOf('c1') };
      const { status, stdout, stderr } = await runToEnd(python, [join(__dirname, 'invoices.py')], { env });
      expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
      expect(JSON.parse(stdout)).toEqual(INVOICE);
    });

    it('carries an error from TypeScript through Python, with the traceback', async () => {
      const { jobId } = await cluster.client.submit(flowFor(['moon']).job());
      expect((await cluster.client.wait(jobId)).state).toBe('failed');
      const [attempt] = (await cluster.client.get(`${jobId}.subtotals.0`)).attempts;
      expect(attempt).toMatchObject({ workerId: 'python', errorType: 'JobFailedError' });
      expect(attempt?.message).toContain('moon is not for sale');
      expect(new TextDecoder().decode(attempt?.stderrTail)).toContain('in subtotal');
    });
  },
);
