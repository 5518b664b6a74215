import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../../testing/fake-schedules.spec-support.js';

let cluster: FakeSchedules;

beforeEach(async () => {
  cluster = await new FakeSchedules().start();
});

afterEach(() => cluster.stop());

async function synod(line: string, input = '') {
  const io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  io.input = [Buffer.from(input)];
  const status = await runCli(line.split(' '), io);
  return { status, stdout: io.stdout.text, stderr: io.stderr.text };
}

describe('synod workdays', () => {
  it('sets, lists, shows and deletes a set', async () => {
    await synod('workdays set de --weekdays mon,sat --except 2026-12-25,2026-12-26 --except 2027-01-01');
    expect((await synod('workdays list')).stdout).toMatch(/de +mon,sat +3 +0/);
    expect((await synod('workdays show de')).stdout).toMatch(/except: +2026-12-25, 2026-12-26, 2027-01-01\n/);
    await synod('workdays delete de');
    expect(cluster.workdays.size).toBe(0);
  });

  it('names a set that a schedule keeps through other edits, until it is unset', async () => {
    await synod('schedule create s --every 1h --workdays de -- true');
    await synod('schedule edit s --every 2h');
    expect((await synod('schedule show s')).stdout).toMatch(/workdays: +de\n/);
    await synod('schedule edit s --unset workdays');
    expect(cluster.known.get('s')?.spec?.workdays).toBeUndefined();
  });

  it('shows where a schedule moves its runs, and unsets that with the set', async () => {
    await synod('schedule create s --every 1h --workdays de --on-day-off next -- true');
    await synod('schedule edit s --every 2h');
    expect((await synod('schedule show s')).stdout).toMatch(/workdays: +de; .* the next working day\n/);
    await synod('schedule edit s --unset workdays');
    expect(cluster.known.get('s')?.spec?.onDayOff).toBe('DAY_OFF_POLICY_UNSPECIFIED');
  });

  it.each([
    ['workdays: {de: {}, at: {except: [2026-02-30]}}', /except.*2026-02-30/],
    ['{workdays: {de: {}}, schedules: {s: {every: 1h, workdays: fr, job: {exec: ls}}}}', /fr; known are de/],
  ])('sets nothing of the file %s', async (file, message) => {
    const { status, stderr } = await synod('submit -f -', file);
    expect(stderr).toMatch(message);
    expect([status, cluster.workdays.size]).toEqual([2, 0]);
  });
});
