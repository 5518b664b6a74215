import { exitOf, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import type { FakeCoordinator } from '../session/fake-coordinator.spec-support.js';
import { endAll, guardPid, startAgent, startCoordinator, stop, type RunningAgent } from './agent.spec-support.js';

afterAll(endAll);

const WITH_VARIABLES = [
  'env',
  'SYNOD_SMTP=smtp://ops:mail-password@127.0.0.1:9',
  'STORE_KEY=store-password',
  'TOOL_HOME=/opt/tool',
  'SYNOD_MY_THING=mine',
  'NO_PROXY=.internal',
];
const PRINT = 'echo ${SYNOD_SMTP--} ${STORE_KEY--} ${TOOL_HOME--} ${SYNOD_MY_THING--} ${NO_PROXY--}';

const testAsRoot = process.getuid?.() === 0 ? test : test.skip;

let jobs = 0;

async function start(coordinator: FakeCoordinator, flags: string[], data = temporaryFolder()): Promise<RunningAgent> {
  const agent = startAgent(data, [coordinator.address], flags, WITH_VARIABLES);
  await agent.ready();
  return agent;
}

/** Runs a job on the coordinator's latest session, and returns the job's output. */
async function printedBy(coordinator: FakeCoordinator, exec: object = {}): Promise<string | undefined> {
  jobs += 1;
  const task = { command: 'sh', args: ['-c', PRINT], ...exec };
  coordinator.sessions.at(-1)?.assign(`job${jobs}`, jobs, '', { exec: task });
  return (await coordinator.ended(`job${jobs}`)).end?.stdoutTail.toString().trim();
}

test("a job of the agent's own user gets no option of a coordinator, and the agent logs only its name", async () => {
  const coordinator = await startCoordinator();
  const agent = await start(coordinator, []);
  expect(await printedBy(coordinator)).toBe('- store-password /opt/tool mine .internal');
  await stop(agent);
  expect(agent.log()).toContain('"SYNOD_SMTP"');
  expect(agent.log()).not.toMatch(/mail-password|store-password/);
});

testAsRoot('commands and scripts of another user get only the short list and what --keep-env names', async () => {
  const coordinator = await startCoordinator();
  const agent = await start(coordinator, ['--job-user=nobody', '--keep-env=TOOL_*,SYNOD_SMTP']);
  expect(await printedBy(coordinator)).toBe('- - /opt/tool - .internal');
  expect(await printedBy(coordinator, { command: '', args: [], script: PRINT })).toBe('- - /opt/tool - .internal');
  expect(await printedBy(coordinator, { env: { STORE_KEY: 'own' } })).toBe('- own /opt/tool - .internal');
  expect(await printedBy(coordinator, { user: 'root' })).toBe('- store-password /opt/tool mine .internal');
  await stop(agent);
  expect(agent.log()).toContain('"STORE_KEY"');
  expect(agent.log()).not.toContain('"TOOL_HOME"');
});

testAsRoot('a changed --keep-env takes effect although the guard has outlived its agent', async () => {
  const coordinator = await startCoordinator();
  const first = await start(coordinator, ['--on-stop=keep', '--restart-grace=60s', '--keep-env=STORE_KEY']);
  expect(await printedBy(coordinator, { user: 'nobody' })).toBe('- store-password - - .internal');
  const firstGuard = guardPid(first.data);
  await first.kill();
  const second = await start(coordinator, [], first.data);
  expect(guardPid(second.data)).toBe(firstGuard);
  expect(await printedBy(coordinator, { user: 'nobody' })).toBe('- - - - .internal');
  await stop(second);
});

test('an agent refuses a value in --keep-env, and does not repeat it', async () => {
  const agent = startAgent(temporaryFolder(), ['127.0.0.1:9'], ['--keep-env=STORE_KEY=store-password']);
  expect(await exitOf(agent.process)).toMatchObject({ code: 2 });
  expect(agent.log()).toContain('--keep-env takes names without values');
  expect(agent.log()).not.toContain('store-password');
});
