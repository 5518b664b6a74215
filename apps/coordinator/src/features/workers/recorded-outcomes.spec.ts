import type { JobId } from '@synod/jobs';
import type { WireSessionRequest } from '@synod/wire';
import { watched } from '../../testing/basics.spec-support.js';
import { endOf, hello, reports, TestCoordinator, TestStream } from './agent-session.spec-support.js';

/** A coordinator that has no events, as after a restart, and a worker that holds one job. */
async function start() {
  const coordinator = new TestCoordinator();
  const stream = new TestStream();
  const outcomeSources = {
    eventLog: { *newestBlocks() {} },
    findJob: async (jobId: JobId) => coordinator.state.machine.job(jobId),
  };
  const session = coordinator.session(stream, { outcomeSources });
  watched(session.receive(hello()));
  await coordinator.applyNext();
  const [jobId = ''] = coordinator.state.submit(1);
  coordinator.assign(jobId);
  const request = { reports: { ...reports(1, [endOf(coordinator.state, jobId)]).reports, wantsOutcomes: true } };
  async function reportSuccess() {
    watched(session.receive(request as WireSessionRequest));
    await coordinator.applyNext();
    return stream.written.at(-1)?.reportsAcknowledged?.outcomes;
  }
  return { state: coordinator.state, jobId, reportSuccess };
}

it('a worker that resends a report learns the outcome that was recorded before', async () => {
  const { state, jobId, reportSuccess } = await start();
  state.finish(jobId, 'w1');
  expect(await reportSuccess()).toMatchObject([
    { outcome: 'ATTEMPT_STATE_SUCCEEDED', finalState: 'JOB_STATE_SUCCEEDED' },
  ]);
});

it('a worker whose success comes too late learns that its attempt is lost', async () => {
  const { state, jobId, reportSuccess } = await start();
  state.finish(jobId, 'w1', { outcome: 'lost' });
  expect(await reportSuccess()).toMatchObject([{ outcome: 'ATTEMPT_STATE_LOST', finalState: undefined }]);
});
