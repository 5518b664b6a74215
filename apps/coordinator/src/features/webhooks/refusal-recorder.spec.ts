import { setScheduleFromWire } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { loadWire } from '@synod/wire';
import { TestState } from '../../testing/basics.spec-support.js';
import { gatherRefusals } from './gather-refusals.js';
import { LocalRefusals } from './local-refusals.js';
import { RECORD_INTERVAL_MS, RefusalRecorder } from './refusal-recorder.js';

const DELIVERY = { deliveryId: 'd1', event: 'push', sizeBytes: 2 };

class Bench {
  readonly state = new TestState();
  readonly proposed: Command[] = [];
  losesReplies = false;
  private readonly clock = new VirtualClock();
  private readonly view = this.state.machine;
  readonly recorder = new RefusalRecorder({ view: this.view, timers: this.clock, propose: (it) => this.propose(it) });
  readonly local = new LocalRefusals({ view: this.view, clock: this.clock, recorder: this.recorder, idPrefix: 'c1' });

  constructor() {
    this.state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
    const { serialize, deserialize } = loadWire().messages.SetScheduleRequest;
    const webhook = { verify: 'WEBHOOK_VERIFICATION_TOKEN' as const, key: 'the-key-of-the-webhook' };
    const request = { scheduleId: 'deploy', spec: { job: { exec: { command: 'true' } }, webhook } };
    this.state.apply(setScheduleFromWire(deserialize(serialize(request))).command(undefined));
  }

  get recorded() {
    return this.view.schedule('deploy')?.refusedDeliveries;
  }

  refuse(count: number): void {
    for (let index = 0; index < count; index += 1) {
      this.local.note({ scheduleId: 'deploy', status: 429, code: 'WEBHOOK_RATE_LIMITED', delivery: DELIVERY });
    }
  }

  shown(peerIds: readonly string[] = []) {
    const ask = () => Promise.reject(new Error('unreachable'));
    const modules = { view: this.view, local: this.local, peerIds: () => peerIds, ask };
    return gatherRefusals(modules, 'deploy', () => Promise.resolve());
  }

  async nextRound(): Promise<void> {
    await new Promise(setImmediate);
    this.clock.advance(RECORD_INTERVAL_MS);
    await new Promise(setImmediate);
  }

  private propose(command: Command): Promise<CommandReply> {
    this.proposed.push(command);
    const reply = this.state.apply(command).replies[0] as CommandReply;
    return this.losesReplies ? Promise.reject(new Error('outcome unknown')) : Promise.resolve(reply);
  }
}

it('a flood of verified refusals takes one log entry in each interval, and all of them are counted', async () => {
  const bench = new Bench();
  bench.refuse(200);
  expect(bench.proposed).toHaveLength(1);
  expect(await bench.shown()).toMatchObject({ dropped: 150 });
  await bench.nextRound();
  await bench.nextRound();
  expect(bench.proposed).toHaveLength(2);
  expect(bench.recorded?.dropped).toBe(150);
  expect(bench.recorder.unrecorded('deploy')).toEqual([]);
});

it('unverified requests cause no log entry, push nothing out, and take no memory without a webhook', async () => {
  const bench = new Bench();
  bench.refuse(1);
  for (let count = 0; count < 100; count += 1) {
    for (const scheduleId of ['deploy', 'invented']) {
      bench.local.note({ scheduleId, status: 401, code: 'WEBHOOK_UNVERIFIED', delivery: undefined });
    }
  }
  await bench.nextRound();
  expect(bench.proposed).toHaveLength(1);
  expect(await bench.shown()).toMatchObject({ deliveries: [DELIVERY], unverified: [{ count: 100 }] });
  expect(bench.local.of('invented').unverified).toEqual([]);
});

it('a batch whose reply is lost is sent again, and counts once', async () => {
  const bench = new Bench();
  bench.losesReplies = true;
  bench.refuse(1);
  await bench.nextRound();
  expect(bench.proposed).toHaveLength(2);
  expect(await bench.shown()).toMatchObject({ deliveries: [DELIVERY], dropped: 0 });
});

it('a coordinator that shuts down records the refusals that are waiting', async () => {
  const bench = new Bench();
  bench.refuse(3);
  await bench.recorder.drain();
  expect(bench.recorded?.deliveries).toHaveLength(3);
});
