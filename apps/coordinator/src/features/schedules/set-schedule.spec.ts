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
