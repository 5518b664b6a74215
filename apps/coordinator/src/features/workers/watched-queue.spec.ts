import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { WireSessionRequest } from '@synod/wire';
import { watched } from '../../testing/basics.spec-support.js';
import { hello, TestCoordinator, TestStream } from './agent-session.spec-support.js';

async function watching(maySee: boolean) {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  const stream = new TestStream();
  const session = coordinator.session(stream, { maySee: () => maySee });
  watched(session.receive({ hello: { ...hello().hello, watchedQueue: 'marks' } } as WireSessionRequest));
  await coordinator.applyNext();
  coordinator.state.submit(1, { queue: 'marks', uniqueKey: 'taken' });
  for (const uniqueKey of ['taken', 'free']) {
    const [jobId = ''] = coordinator.state.submit(1, { uniqueKey, onDuplicate: 'allow' });
    coordinator.assign(jobId);
  }
  return stream.written.flatMap((response) => response.assignments?.assignments ?? []);
}

describe('a watched queue', () => {
  it("an assignment says that its job's key is free only if no job of the watched queue holds it", async () => {
    expect((await watching(true)).map(({ keyIsFree }) => keyIsFree)).toEqual([undefined, true]);
  });

  it('a worker learns nothing about a queue that its token does not cover', async () => {
    expect((await watching(false)).map(({ keyIsFree }) => keyIsFree)).toEqual([undefined, undefined]);
  });
});
