import { EventEmitter, once } from 'node:events';
import { SynodClient } from '@synod/client';
import type { JobEvent, SynodClientError } from '@synod/client';
import { services } from '@synod/wire';
import { Gate, untilPasses, type LocalCluster } from '../index.js';

/** The limit `shared` spans these two queues. The restricted token covers only the first. */
const OWN = 'storefront';
const HIDDEN = 'payroll';
/** A limit key that has jobs only in the hidden queue. */
const HIDDEN_KEY = 'initech';
const SETTINGS = { maxRunning: 2, maxRunningPerKey: 2 };

/** A call to each method of LimitService that names a limit, in an order in which all of them can succeed. */
const CALLS: Readonly<Record<string, (client: SynodClient, name: string) => Promise<unknown>>> = {
  getLimit: ({ limits }, name) => limits.get(name),
  setLimit: ({ limits }, name) => limits.set(name, { queues: [OWN] }),
  pauseLimit: ({ limits }, name) => limits.pause(name),
  resumeLimit: ({ limits }, name) => limits.resume(name),
  resetLimit: ({ limits }, name) => limits.reset(name),
  listLimitKeys: ({ limits }, name) => limits.keys(name),
  getLimitKey: ({ limits }, name) => limits.getKey(name, 'acme'),
  setLimitKey: ({ limits }, name) => limits.setKey(name, 'acme', { maxRunning: 9 }),
  pauseLimitKey: ({ limits }, name) => limits.pauseKey(name, 'acme'),
  resumeLimitKey: ({ limits }, name) => limits.resumeKey(name, 'acme'),
  resetLimitKey: ({ limits }, name) => limits.resetKey(name, 'acme'),
  deleteLimit: ({ limits }, name) => limits.delete(name, { force: true }),
};

/** Declares the tests of what a token for some queues can do with named limits. The cluster needs an agent. */
export function testLimitAccess(cluster: () => LocalCluster): void {
  describe('with a token for only one queue of a limit', () => {
    const clients: SynodClient[] = [];
    let admin: SynodClient;
    let restricted: SynodClient;
    let restrictedToken: string;
    let gate: Gate;
    const hiddenJobIds: string[] = [];
    /** The restricted token's jobs. One holds a place of the limit, and the other waits for one. */
    let holderId: string;
    let waitingId: string;

    async function tokenFor(role: 'operator' | 'submitter', queues: readonly string[]): Promise<string> {
      return (await admin.access.createToken({ role, queues })).token;
    }

    function clientOf(token: string): SynodClient {
      const client = new SynodClient({ addresses: cluster().addresses, token });
      clients.push(client);
      return client;
    }

    async function submit(queue: string, limitKey: string): Promise<string> {
      const { jobId } = await admin.submit({ queue, limitKey, exec: gate.task });
      if (queue === HIDDEN) hiddenJobIds.push(jobId);
      return jobId;
    }

    function expectNothingHidden(answer: unknown): void {
      const hiddenWords = [HIDDEN, HIDDEN_KEY, ...hiddenJobIds];
      expect(JSON.stringify(answer)).not.toMatch(new RegExp(`\\b(${hiddenWords.join('|')})\\b`));
    }

    async function expectRefusal(call: Promise<unknown>, reason: string): Promise<void> {
      await expect(call).rejects.toMatchObject({ facts: { reason } });
      await call.catch(({ message, facts }: SynodClientError) => expectNothingHidden({ message, facts }));
    }

    beforeAll(async () => {
      admin = cluster().client;
      restrictedToken = await tokenFor('operator', [OWN]);
      restricted = clientOf(restrictedToken);
      gate = new Gate(cluster().directory);
      await admin.limits.set('shared', { queues: [OWN, HIDDEN], ...SETTINGS });
      await admin.limits.setKey('shared', HIDDEN_KEY, { maxRunning: 1 });
      holderId = await submit(OWN, 'acme');
      await submit(HIDDEN, 'acme');
      await untilPasses('both starts', async () =>
        expect(await admin.limits.get('shared')).toMatchObject({ running: 2 }),
      );
      await submit(HIDDEN, 'acme');
      await submit(HIDDEN, HIDDEN_KEY);
      waitingId = await submit(OWN, 'acme');
    });
    afterAll(async () => {
      gate.open();
      for (const client of clients) client.close();
      for (const jobId of [holderId, waitingId, ...hiddenJobIds]) await admin.wait(jobId);
    });

    it('lets a token read or change a limit only if it covers all its queues', async () => {
      const methods = Object.keys(services.LimitService.service).map((name) => name.toLowerCase());
      expect(['listLimits', ...Object.keys(CALLS)].map((name) => name.toLowerCase()).sort()).toEqual(methods.sort());
      const before = await admin.limits.get('shared');

      await restricted.limits.set('own', { queues: [OWN] });
      expect((await restricted.limits.list()).map(({ name }) => name)).toEqual(['own']);
      for (const name of ['own', 'new']) {
        const widened = restricted.limits.set(name, { queues: [OWN, HIDDEN] });
        await expect(widened).rejects.toMatchObject({ facts: { reason: 'WRONG_QUEUE' } });
      }
      for (const call of Object.values(CALLS)) {
        await expectRefusal(call(restricted, 'shared'), 'WRONG_QUEUE');
        await call(restricted, 'own');
      }
      // The refusal comes before the checks that would tell the limit's revision or the number of its keys.
      await expectRefusal(restricted.limits.reset('shared', { ifRevision: 0 }), 'WRONG_QUEUE');
      await expectRefusal(restricted.limits.delete('shared'), 'WRONG_QUEUE');
      const definition = { name: 'shared', limit: { queues: [OWN] } };
      await expectRefusal(restricted.definitions.plan([definition]), 'WRONG_QUEUE');
      await expectRefusal(restricted.definitions.apply(definition, { force: true }), 'WRONG_QUEUE');

      const submitter = clientOf(await tokenFor('submitter', [OWN, HIDDEN]));
      await expectRefusal(submitter.limits.pause('shared'), 'WRONG_ROLE');
      expect(await submitter.limits.list()).toEqual([before]);

      const operator = clientOf(await tokenFor('operator', [OWN, HIDDEN]));
      await operator.limits.set('both', { queues: [OWN, HIDDEN] });
      for (const call of Object.values(CALLS)) await call(operator, 'both');
    });

    it("explains a limit to a token without naming the limit's other queues, their jobs or their keys", async () => {
      const ofAdmin = await admin.explain(waitingId);
      expect(ofAdmin.summary).toContain(`${hiddenJobIds[0]} in ${HIDDEN}`);

      const explanation = await restricted.explain(waitingId);
      expect(explanation.hindrances.map(({ code }) => code)).toEqual(['keyFull', 'limitFull', 'ahead']);
      expect(explanation.summary).toContain('limit shared');
      expect(explanation.summary).toContain(holderId);
      expectNothingHidden(explanation);

      const key = await restricted.queues.getKey(OWN, 'acme');
      expect(key).toMatchObject({ ready: 1, running: 1, blockingLimit: 'shared' });
      expect(await restricted.queues.getKey(OWN, HIDDEN_KEY)).toMatchObject({ ready: 0, revision: 0 });

      const paths = ['limits', 'queues', 'jobs', 'workers', 'stats', `jobs/${waitingId}`];
      paths.push(...['', '/explain', '/keys', '/key?limitKey=acme'].map((part) => `queues/${OWN}${part}`));
      for (const path of paths) {
        const headers = { authorization: `Bearer ${restrictedToken}` };
        const response = await fetch(`${cluster().httpOf('c1')}/v1/${path}`, { headers });
        expect([path, response.status]).toEqual([path, 200]);
        expectNothingHidden(await response.json());
      }

      for (const words of [
        ['job', 'explain', waitingId],
        ['cluster', 'export'],
        ['limit', 'list'],
        ['queue', 'show', OWN],
        ['queue', 'keys', OWN],
      ]) {
        const finished = await cluster().cli(words, { env: { SYNOD_TOKEN: restrictedToken } });
        expect(finished).toMatchObject({ status: 0 });
        expectNothingHidden(finished);
      }
    });

    it("shows a token no event and no audit record of a limit's other queues", async () => {
      const watch = new EventEmitter();
      const watching = eventsUntilSubmission(restricted, () => watch.emit('start'));
      await Promise.race([once(watch, 'start'), watching]);
      await admin.limits.set('shared', { queues: [OWN, HIDDEN], ...SETTINGS, maxRunningPerKey: 3 });
      await admin.limits.pauseKey('shared', HIDDEN_KEY);
      await admin.limits.resumeKey('shared', HIDDEN_KEY);
      const last = await submit(OWN, 'last');
      const events = await watching;
      await admin.cancel(last);
      expect(events.map(({ type }) => type)).toContain('queueChanged');
      expectNothingHidden(events);

      const filter = { subject: 'queue', target: 'limit shared' } as const;
      expect(await admin.access.audit(filter).next()).toMatchObject({
        value: { detail: expect.stringContaining(HIDDEN_KEY) as unknown },
      });
      await expectRefusal(restricted.access.audit(filter).next(), 'WRONG_ROLE');
      await expectRefusal(restricted.access.audit().next(), 'WRONG_ROLE');
    });
  });
}

/** Collects the events of the token's own queue, until a job is submitted there. */
async function eventsUntilSubmission(client: SynodClient, onStart: () => void): Promise<JobEvent[]> {
  const events: JobEvent[] = [];
  for await (const event of client.watchEvents({ queue: OWN, onStart })) {
    if (event.type === 'jobSubmitted') break;
    events.push(event);
  }
  return events;
}
