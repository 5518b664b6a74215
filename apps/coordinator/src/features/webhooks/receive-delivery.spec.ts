import { setScheduleFromWire } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { HttpError } from '../../api/http/problems.js';
import { TestState } from '../../testing/basics.spec-support.js';
import { DeliveryRates } from './delivery-rates.js';
import { receiveDelivery } from './receive-delivery.js';

const KEY = 'the-first-key-of-the-hook';
const NEW_KEY = 'the-second-key-of-the-hook';
/** At one delivery a second, this many may come at once. */
const BURST = 10;

class Bench {
  readonly state = new TestState();
  readonly proposed: Command[] = [];
  beforeApplying = (): void => undefined;
  private readonly clock = { wallMs: () => this.state.nowMs, monotonicMs: () => this.state.nowMs };
  private readonly rates = new DeliveryRates(1, this.clock);

  constructor() {
    this.state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    for (const scheduleId of ['deploy', 'other']) this.set({ key: KEY }, scheduleId);
  }

  set(webhook: object, scheduleId = 'deploy'): void {
    const { serialize, deserialize } = loadWire().messages.SetScheduleRequest;
    const spec = {
      job: { exec: { command: 'true' } },
      webhook: { verify: 'WEBHOOK_VERIFICATION_TOKEN' as const, ...webhook },
    };
    this.state.apply(setScheduleFromWire(deserialize(serialize({ scheduleId, spec }))).command(undefined));
  }

  /** Resolves with the receipt, or with the problem that the sender gets. */
  deliver(key: string, deliveryId = '', scheduleId = 'deploy'): Promise<object> {
    const headers: Record<string, string> = { authorization: `Bearer ${key}`, 'idempotency-key': deliveryId };
    const request = { scheduleId, body: [], address: '', header: (name: string) => headers[name] ?? '' };
    const propose = (command: Command) => {
      this.proposed.push(command);
      this.beforeApplying();
      return Promise.resolve(this.state.apply(command).replies[0] as CommandReply);
    };
    const { clock, rates } = this;
    const modules = { view: this.state.machine, reads: { pass: () => Promise.resolve() }, propose, clock, rates };
    return receiveDelivery(modules, request).catch(({ problem }: HttpError) => problem);
  }
}

it('wrong keys and repeats reach neither the log nor the rate of honest senders', async () => {
  const bench = new Bench();
  await bench.deliver(KEY, 'first');
  for (let count = 0; count < 2 * BURST; count += 1) {
    expect(await bench.deliver('a-wrong-key-for-the-hook')).toMatchObject({ status: 401 });
    expect(await bench.deliver(KEY, 'first')).toMatchObject({ replayed: true });
  }
  expect(bench.proposed).toHaveLength(1);
  expect(await bench.deliver(KEY, 'second')).toMatchObject({ replayed: false });
});

it('a sender that is too fast is told how long to wait, and slows no other schedule', async () => {
  const bench = new Bench();
  for (let count = 0; count < BURST; count += 1) expect(await bench.deliver(KEY)).toHaveProperty('jobId');
  expect(await bench.deliver(KEY, 'late')).toMatchObject({ status: 429, retryAfterMs: 1_000 });
  expect(bench.proposed).toHaveLength(BURST);
  expect(await bench.deliver(KEY, '', 'other')).toHaveProperty('jobId');
  bench.state.nowMs += 1_000;
  expect(await bench.deliver(KEY, 'late')).toMatchObject({ replayed: false });
});

it('both keys work during the grace period, and only the new one after it', async () => {
  const bench = new Bench();
  bench.set({ key: NEW_KEY, keyGraceMs: 60_000 });
  expect(await bench.deliver(KEY)).toHaveProperty('jobId');
  bench.state.nowMs += 60_000;
  expect(await bench.deliver(KEY)).toMatchObject({ status: 401 });
  expect(await bench.deliver(NEW_KEY)).toHaveProperty('jobId');
});

it.each([
  ['its key is replaced', { key: NEW_KEY }, { status: 401 }],
  ['another setting changes', { key: KEY, keyGraceMs: 1_000 }, { replayed: false }],
])('a delivery is verified again if %s while it is on its way to the log', async (_what, webhook, answer) => {
  const bench = new Bench();
  bench.beforeApplying = () => bench.set(webhook);
  expect(await bench.deliver(KEY)).toMatchObject(answer);
});
