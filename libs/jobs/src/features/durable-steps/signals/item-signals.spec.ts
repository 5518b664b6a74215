import type { JobId, Step } from '../../../model/records/jobs/job.js';
import { aSpec } from '../../../testing/machine.spec-support.js';
import { aNestedStep, NestingDriver } from '../../workflows/nested.spec-support.js';
import { aStep, aWorkflow } from '../../workflows/workflows.spec-support.js';
import { aSignal } from './handler-signals.spec-support.js';

const HANDLER = { job: aSpec({ task: { kind: 'handler', handler: 'ship', payload: '' } }) };
const LOOP = { items: ['eu', 'us'], needs: { first: 'succeeded' } };

it.each<[string, Step, readonly number[]]>([
  ['an item', aStep('each', {}, { ...HANDLER, ...LOOP }), []],
  ['an inner step of an item', aNestedStep('each', [aStep('ship', {}, HANDLER)], LOOP), [0]],
])("the handler of %s doesn't get a repeated signal after a retry has started the item afresh", (_what, step, path) => {
  const driver = new NestingDriver();
  const jobId = driver.submitOne(aWorkflow(aStep('first'), step));
  const handlerOf = (item: number): JobId => [1, item, ...path].reduce((id, index) => driver.part(id, index), jobId);
  const signal = (item: number, key: string) => driver.command(aSignal(handlerOf(item), { key, hasUserKey: true }));
  driver.runStep('first');
  expect(signal(0, 'ticket')).toMatchObject({ outcome: 'kept' });
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  driver.retryRun(jobId, { part: 0 });
  driver.runStep('first');
  const replies = [signal(0, 'ticket'), signal(1, 'ticket'), signal(0, 'other')];
  expect(replies).toMatchObject([{ outcome: 'repeated' }, { outcome: 'kept' }, { outcome: 'kept' }]);
});
