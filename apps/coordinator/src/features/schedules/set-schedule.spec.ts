import { SECRET_MASK } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import { WorkPerTurn } from '../../testing/turns.spec-support.js';
import { setScheduleCommand } from './set-schedule.js';

const STEPS = 1_000;
const modules = {
  view: { schedule: () => undefined } as unknown as JobsView,
  readPoint: () => Promise.resolve(),
};

it.each([
  ['valid', {}, 'created'],
  ['invalid in its first step', { name: 'a.b' }, 'invalidRequest'],
  ['given with a mask', { job: { exec: { command: 'true', env: { KEY: SECRET_MASK } } } }, 'invalidRequest'],
])('the steps of a scheduled workflow that is %s are validated once, in slices', async (_what, first, outcome) => {
  const { serialize, deserialize } = loadWire().messages.SetScheduleRequest;
  const steps = Array.from({ length: STEPS }, (_, at) => ({
    name: `s${at}`,
    job: { exec: { command: 'true' } },
    ...(at === 0 ? first : {}),
  }));
  const request = deserialize(
    serialize({ scheduleId: 's', spec: { cron: '* * * * *', job: { workflow: { steps } } } }),
  );
  const validated = new WorkPerTurn();
  for (const step of request.spec?.job?.workflow?.steps ?? []) {
    // Only validation reads a step's `items`.
    Object.defineProperty(step, 'items', { get: () => validated.count() });
  }
  const result = await setScheduleCommand(modules, request).then(
    () => 'created',
    (error: { readonly code: string }) => error.code,
  );
  expect(result).toBe(outcome);
  expect(validated.total).toBe(STEPS);
  expect(validated.most).toBeLessThanOrEqual(STEPS / 5);
});

it('a cron step after a single value is refused until every coordinator can parse it', async () => {
  const { serialize, deserialize } = loadWire().messages.SetScheduleRequest;
  function set(cron: string, featureLevel: number) {
    const request = deserialize(serialize({ scheduleId: 's', spec: { cron, job: { exec: { command: 'true' } } } }));
    return setScheduleCommand({ ...modules, view: { featureLevel } as JobsView }, request);
  }
  for (const cron of ['0/2 * * * *', '0 1,10/2 * * *', '0 0 1 FEB/3 *']) {
    await expect(set(cron, 14)).rejects.toMatchObject({ code: 'featureLevelTooLow' });
    expect((await set(cron, 15)).command.spec.timing).toContain(cron);
  }
  await expect(set('*/2 1-23/2 * jan-dec/2 *', 14)).resolves.toHaveProperty('command');
});
