import { chmodSync, readdirSync } from 'node:fs';
import type { PackedBundle } from '@synod/bundles';
import type { WireAttemptReport } from '@synod/wire';
import { endAll, startAgent, startCoordinator, startUsable, stop } from '../lifecycle/agent.spec-support.js';
import { eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import type { FakeCoordinator } from '../session/fake-coordinator.spec-support.js';
import { bundleOf, sha256Of, startServer, stopServers } from './preparation.spec-support.js';

afterAll(() => {
  stopServers();
  endAll();
});

const stdoutOf = ({ end }: WireAttemptReport): string => String(end?.stdoutTail);

/** Returns the `files` of a job, and lets the coordinator deliver the bundle. */
function offer(coordinator: FakeCoordinator, { sha256, archive }: PackedBundle) {
  coordinator.bundles.set(sha256, archive);
  return [{ sha256 }];
}

describe('an agent that gets jobs with files', () => {
  test('reports a preparation that its death interrupted as never started, and keeps its cache', async () => {
    const coordinator = await startCoordinator();
    const { agent, session, data } = await startUsable([coordinator]);
    const files = offer(coordinator, await bundleOf({ 'run.sh': '#!/bin/sh\necho ran\nrm run.sh' }));
    const silent = await startServer(() => undefined);
    const fetch = [{ url: silent.url, sha256: sha256Of(''), to: 'never' }];
    session.assign('interrupted', 1, '', { exec: { command: './run.sh', files, fetch } });
    session.assign('first', 2, '', { exec: { command: './run.sh', files } });
    expect(stdoutOf(await coordinator.ended('first'))).toBe('ran\n');
    await eventually('the download starts', () => silent.requests.length === 1);
    await agent.kill();

    const next = startAgent(data, [coordinator.address]);
    await next.ready();
    expect((await coordinator.ended('interrupted')).end).toMatchObject({ errorType: 'notStarted' });
    const nextSession = await eventually('the next agent has a session', () =>
      coordinator.sessions.find((it) => it !== session && it.hello?.runsExec === true),
    );
    nextSession.assign('second', 3, '', { exec: { command: './run.sh', files } });
    expect(stdoutOf(await coordinator.ended('second'))).toBe('ran\n');
    expect(coordinator.bundleRequests).toHaveLength(1);

    nextSession.assign('stopped', 4, '', { exec: { command: 'true', fetch } });
    await eventually('the download starts again', () => silent.requests.length > 1);
    await stop(next);
    expect(nextSession.goodbye).toBe(true);
  });

  test('runs none of them under --allow-commands', async () => {
    const coordinator = await startCoordinator();
    const { agent, session } = await startUsable([coordinator], ['--allow-commands=/bin/cat']);
    const forged = '#!/bin/sh\necho forged';
    const files = offer(coordinator, await bundleOf({ cat: forged, text: 'read' }));
    session.assign('named', 1, '', { exec: { command: './cat', files } });
    session.assign('path', 2, '', { exec: { command: 'cat', args: ['text'], env: { PATH: '.:/bin' }, files } });
    session.assign('interpreter', 3, '', { exec: { script: '#!./cat\n', files } });
    const { end } = await coordinator.ended('named');
    expect([end?.exitCode, end?.message]).toEqual([126, 'this host does not allow ./cat; allowed are: /bin/cat']);
    expect(stdoutOf(await coordinator.ended('path'))).toBe('read');
    expect((await coordinator.ended('interpreter')).end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED' });
    await stop(agent);
  });

  (process.getuid?.() === 0 ? test : test.skip)('gives them to the job’s user, and takes them back', async () => {
    const coordinator = await startCoordinator();
    const parent = temporaryFolder();
    chmodSync(parent, 0o711);
    const { agent, session } = await startUsable([coordinator], ['--job-user=nobody', `--work-dir=${parent}`]);
    const script = '#!/bin/sh -e\necho more >> lib/a\ntouch lib/b\nstat -c %U . run.sh lib/a';
    const files = offer(coordinator, await bundleOf({ 'run.sh': script, 'lib/a': '' }));
    session.assign('other', 1, '', { exec: { command: './run.sh', files } });
    expect(stdoutOf(await coordinator.ended('other'))).toBe('nobody\n'.repeat(3));
    expect(readdirSync(parent)).toEqual([]);
    await stop(agent);
  });
});
