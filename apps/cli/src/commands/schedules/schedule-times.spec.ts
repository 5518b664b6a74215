import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../../testing/fake-schedules.spec-support.js';

let cluster: FakeSchedules;
let io: FakeIo;

beforeEach(async () => {
  cluster = await new FakeSchedules().start();
});

afterEach(() => cluster.stop());

function schedule(line: string): Promise<number> {
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  return runCli(['schedule', ...line.split(' ')], io);
}

const create = (zone: string) => schedule(`create s --cron @daily --time-zone ${zone} -- true`);
const ms = (time: string) => String(Date.parse(time));

describe('schedule backfill', () => {
  it.each([
    ['Europe/Berlin', '2026-01-20', '2026-01-19T23:00Z'],
    ['Pacific/Auckland', '2026-12-20T06:00', '2026-12-19T17:00Z'],
    ['+05:30', '2026-01-20', '2026-01-19T18:30Z'],
    ['Europe/Berlin', '2026-12-20T06:00Z', '2026-12-20T06:00Z'],
  ])('of a schedule in %s reads %s as %s', async (zone, text, instant) => {
    await create(zone);
    await expect(schedule(`backfill s --from ${text} --to ${text}`)).resolves.toBe(0);
    expect(cluster.asked.at(-1)).toMatchObject(['backfill', { fromMs: ms(instant), toMs: ms(instant) }]);
  });

  it('prints the first and last time that fired on the clock of the schedule', async () => {
    await create('Europe/Berlin');
    cluster.backfilled = { fired: 7, firstFiredMs: ms('2026-12-18T23:00Z'), lastFiredMs: ms('2026-12-24T23:00Z') };
    await expect(schedule('backfill s --from 2026-12-19 --through 2026-12-25')).resolves.toBe(0);
    expect(cluster.asked).toMatchObject([['backfill', { fromMs: ms('2026-12-18T23:00Z'), through: '2026-12-25' }]]);
    expect(io.stdout.text).toContain('first: 2026-12-19 00:00:00 GMT+01:00\nlast:  2026-12-25 00:00:00 GMT+01:00\n');
    expect(io.stderr.text).toBe('');
  });

  it('passes on --missing and --max-running, and counts the times that needed no run', async () => {
    await create('UTC');
    cluster.backfilled = { fired: 0, skipped: 0, succeeded: 6, unfinished: 1 };
    const line = 'backfill s --from 2026-12-19 --through 2026-12-25 --missing --max-running';
    await expect(schedule(`${line} 3`)).resolves.toBe(0);
    expect(cluster.asked).toMatchObject([['backfill', { missing: true, maxRunning: 3 }]]);
    expect(io.stdout.text).toContain('0 fired, 0 skipped, 6 already succeeded, 1 still unfinished');
    expect(io.stderr.text).toBe('');
    await expect(schedule(`${line} 0`)).resolves.toBe(2);
  });

  const time = { nominalMs: ms('2026-12-18T23:00Z'), date: '2026-12-19' };
  const oneDay = 'backfill s --from 2026-12-19 --through 2026-12-19';

  it('with --dry-run prints the plan with its reasons, and sends no key', async () => {
    await create('Europe/Berlin');
    const runs = [time, { ...time, date: '2026-12-21', reason: 'uses s of 2026-12-19' }];
    cluster.backfilled = { fired: 5, plan: [{ scheduleId: 's', count: 5, runs }], warnings: ['one run is left'] };
    await expect(schedule(`${oneDay} --downstream --dry-run`)).resolves.toBe(0);
    expect(cluster.asked).toMatchObject([['backfill', { downstream: true, dryRun: true, idempotencyKey: '' }]]);
    expect(io.stdout.text).toMatch(/2026-12-19 00:00:00 GMT\+01:00 +asked for\ns +2026-12-21 +uses s of 2026-12-19\n/);
    expect(io.stdout.text).toContain('and 3 later runs of s\n5 would fire; nothing was changed');
    expect(io.stderr.text).toContain('one run is left');
  });

  it('repeats the same request, with a generated key, after a lost answer', async () => {
    await create('UTC');
    cluster.losesBackfillAnswer = true;
    await expect(schedule(oneDay)).resolves.toBe(0);
    expect(cluster.asked).toEqual([cluster.asked[0], cluster.asked[0]]);
    expect(cluster.asked[0]).toMatchObject([
      'backfill',
      { idempotencyKey: expect.stringMatching(/^synod-auto-/) as string },
    ]);
  });

  it('is refused if --to would leave out a time of its day, and offers --through', async () => {
    await create('Europe/Berlin');
    await expect(schedule('backfill s --from 2026-03-29 --to 2026-03-29')).resolves.toBe(2);
    expect(io.stderr.text).toContain('write --through 2026-03-29');
    expect(cluster.asked).not.toContainEqual(expect.arrayContaining(['backfill']));
  });

  it('says that a range is empty', async () => {
    await create('Europe/Berlin');
    cluster.backfilled = { fired: 0, skipped: 0 };
    await expect(schedule('backfill s --from 2026-03-28 --to 2026-03-28')).resolves.toBe(0);
    expect(io.stderr.text).toMatch(/nothing fired.*synod schedule preview s --after 2026-03-28\n$/);
  });

  it.each(['', ' --to 2026-12-20 --through 2026-12-20', ' --through 2026-02-30'])(
    'needs one valid end, unlike "%s"',
    async (end) => {
      await create('UTC');
      await expect(schedule(`backfill s --from 2026-12-19${end}`)).resolves.toBe(2);
      expect(io.stderr.text).toContain('--through');
      expect(cluster.asked).toEqual([]);
    },
  );
});

describe('schedule preview', () => {
  it.each([
    ['+05:30', '2026-03-29 06:30:00 GMT+05:30'],
    ['-0330', '2026-03-28 21:30:00 GMT-03:30'],
    ['+02', '2026-03-29 03:00:00 GMT+02:00'],
    ['asia/kolkata', '2026-03-29 06:30:00 GMT+05:30'],
  ])('takes the zone %s, as create does', async (zone, shown) => {
    await create(zone);
    for (const line of ['preview s', `preview --cron @daily --time-zone ${zone}`]) {
      await expect(schedule(line)).resolves.toBe(0);
      expect(io.stdout.text).toContain(shown);
    }
  });

  it('reads --after in the zone of the schedule', async () => {
    await create('Pacific/Auckland');
    await schedule('preview s --after 2026-12-20');
    expect(cluster.previews.at(-1)).toMatchObject({ afterMs: ms('2026-12-19T11:00Z') });
    await expect(schedule('preview --cron @daily --time-zone Mars/Base --after 2026-12-20')).resolves.toBe(2);
  });
});

it('schedule edit warns if a bound would be another time in the zone that the schedule has already', async () => {
  await create('+13:47');
  await expect(schedule('edit s --until 2099-12-20')).resolves.toBe(0);
  expect(io.stderr.text).toContain('for +13:47 give the time with its offset');
});

describe('the next times after a change', () => {
  it('are printed on stderr in the zone of the schedule, by create and by edit', async () => {
    await create('Europe/Berlin');
    expect(cluster.previews).toMatchObject([{ scheduleId: 's', count: 3 }]);
    expect([io.stdout.text, io.stderr.text]).toEqual([
      's is created (revision 1)\n',
      'synod: next times of s (Europe/Berlin): 2026-03-29 03:00:00 GMT+02:00, 2026-03-30 02:30:00 GMT+02:00\n',
    ]);
    await schedule('edit s --time-zone Asia/Tokyo --output json');
    expect(io.stderr.text).toContain('next times of s (Asia/Tokyo): 2026-03-29 10:00:00 GMT+09:00');
  });

  it('say so if the schedule is paused', async () => {
    await schedule('create s --every 1h --paused -- true');
    expect(io.stderr.text).toContain('next times of s (UTC), once it is resumed: ');
  });

  it('are left out for a schedule that is unchanged, or runs only on request', async () => {
    await create('UTC');
    await create('UTC');
    expect(io.stderr.text).toBe('');
    await schedule('create stored -- true');
    expect(io.stderr.text).not.toContain('next times');
  });

  it('fail no command if they cannot be read', async () => {
    cluster.refusesPreviews = true;
    await expect(create('UTC')).resolves.toBe(0);
    expect(io.stderr.text).toContain('could not be read; see: synod schedule preview s');
  });
});
