import type { SignalOptions } from './signals.js';
import { TestClient } from '../testing.js';
import { waitForSignal, workflow } from '../specs/workflow.js';

const client = new TestClient();
afterAll(() => client.close());

it('the builder checks paths into the data of a signal', () => {
  const flow = workflow()
    .step('approve', waitForSignal<{ replicas: number }>({ prompt: 'Apply?' }))
    .step('apply', { exec: { command: 'true' } }, { when: 'approve.replicas > 0' })
    // @ts-expect-error The data has no field `replica`.
    .step('wrong', { exec: { command: 'true' } }, { when: 'approve.replica > 0' });
  expect(flow.job().workflow?.steps[0]?.job).toEqual({ wait: { prompt: 'Apply?' } });
});

it.each<[string, object]>([
  ['a misspelt reject', { rejected: true }],
  ['a reject that is no boolean', { reject: 'no' }],
  ['data given twice', { data: 1, dataText: '1' }],
  ['data that is no JSON', { data: NaN }],
])('a signal with %s is refused before it is sent', async (_, options) => {
  await expect(client.signal('j1.approve', options as SignalOptions)).rejects.toMatchObject({
    code: 'invalidArgument',
  });
});

it('a TestClient has no step that waits', async () => {
  await client.submit({ exec: { command: 'true' } });
  expect(await client.list({ awaitingSignal: true }).next()).toMatchObject({ done: true });
  await expect(client.submit(waitForSignal())).rejects.toMatchObject({ code: 'invalidArgument' });
  await expect(client.signal('j1.approve')).rejects.toMatchObject({ code: 'notFound' });
});
