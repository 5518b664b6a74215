import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../../testing/fake-schedules.spec-support.js';

const KEY = 'a-key-that-the-user-chose';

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

const stored = () => cluster.known.get('s')?.spec?.webhook;

describe('the webhook of a schedule', () => {
  it('stays through other edits, until it is unset', async () => {
    const created = await synod('schedule create s --webhook github --webhook-key-file - -- true', `${KEY}\n`);
    expect(created.stdout + created.stderr).not.toContain(KEY);
    await synod('schedule edit s --every 2h --webhook-key-grace 1h');
    expect(stored()).toMatchObject({ verify: 'WEBHOOK_VERIFICATION_GITHUB', key: KEY, keyGraceMs: '3600000' });
    expect((await synod('schedule show s')).stdout).toContain('POST /v1/hooks/s, verify github, key grace 1h\n');
    await synod('schedule edit s --unset webhook-key-grace');
    expect(stored()).toMatchObject({ key: KEY, keyGraceMs: '0' });
    await synod('schedule edit s --unset webhook');
    expect(stored()).toBeNull();
  });

  it('keeps its answer to skips through other edits, until that is unset', async () => {
    await synod('schedule create s --webhook stripe --webhook-on-skip acknowledge -- true');
    await synod('schedule edit s --every 2h');
    expect((await synod('schedule show s')).stdout).toContain('verify stripe, on skip acknowledge\n');
    await synod('schedule edit s --unset webhook-on-skip');
    expect((await synod('schedule show s')).stdout).toContain('verify stripe\n');
  });

  it('gets a new key that is printed', async () => {
    await synod('schedule create s --webhook token --webhook-key-file - -- true', KEY);
    const { stdout } = await synod('schedule edit s --new-webhook-key --output json');
    expect(stored()?.key).toMatch(/^whsec_/);
    expect(JSON.parse(stdout)).toMatchObject({ webhookKey: stored()?.key });
  });

  it('is reported as lost when the schedule is replaced without it', async () => {
    await synod('schedule create s --webhook token -- true');
    expect((await synod('schedule create s -- true')).stderr).toContain('s no longer has webhook;');
  });

  it('is read from a job file, and from what schedule show prints', async () => {
    await synod(
      'submit -f -',
      'schedules: {s: {webhook: {verify: standard, keyGrace: 2h, onSkip: refuse}, job: {exec: ls}}}',
    );
    const webhook = {
      verify: 'WEBHOOK_VERIFICATION_STANDARD',
      key: '',
      keyGraceMs: '7200000',
      onSkip: 'WEBHOOK_SKIP_ANSWER_REFUSE',
    };
    expect(stored()).toEqual(webhook);
    const { stdout } = await synod('schedule show s --output json');
    cluster.known.clear();
    await synod('submit -f -', stdout);
    expect(stored()).toEqual(webhook);
  });

  it.each([
    ['github', /needs a mapping/],
    ['{}', /needs the key verify/],
    ['{verify: gitlab}', /token, github/],
    ['{verify: token, secret: x}', /has the key secret/],
    ['{verify: token, onSkip: ignore}', /acknowledge/],
    ['{verify: stripe, key: an-api-key-of-stripe}', /signing secret/],
    ['{verify: token, key: short}', /16 to 256 characters/],
  ])('webhook: %s is refused without a cluster', async (webhook, message) => {
    const { status, stdout, stderr } = await synod(
      'validate -',
      `schedules: {s: {webhook: ${webhook}, job: {exec: ls}}}`,
    );
    expect(stdout + stderr).toMatch(message);
    expect(status).not.toBe(0);
  });

  it.each([
    ['--new-webhook-key', /a key needs a webhook/],
    ['--webhook token --webhook-key-file -', /is empty/],
  ])('%s is refused', async (flags, message) => {
    const { status, stderr } = await synod(`schedule create s ${flags} -- true`);
    expect(stderr).toMatch(message);
    expect([status, cluster.known.size]).toEqual([2, 0]);
  });
});
