import type { LocalCluster } from '../index.js';
import { patient } from './rolling-upgrade.spec-support.js';

/**
 * Runs everyday commands with the `synod` in the folder `apps`, or with this repository's build if `apps` is undefined.
 * It needs an agent.
 */
export async function expectCommandsToWork(cluster: LocalCluster, apps: string | undefined): Promise<void> {
  const { client } = cluster;
  const printed = async (...args: string[]) => {
    const { status, stdout, stderr } = await cluster.cli(args, { apps });
    expect({ args, status, stderr }).toMatchObject({ status: 0 });
    return stdout;
  };
  expect(await printed('run', '--', 'echo', 'hello')).toBe('hello\n');

  const workflow = { steps: [{ name: 'greet', job: patient('echo hello') }] };
  const { jobId } = await client.submit({ workflow });
  await client.wait(jobId);
  expect(await printed('job', 'show', jobId)).toContain('succeeded');
  expect(await printed('job', 'logs', `${jobId}.greet`)).toBe('hello\n');
  expect(await printed('job', 'list', '--parent', jobId)).toContain('greet');

  await client.schedules.set('greeting', { cron: '0 3 29 2 *', job: { workflow } });
  const { job } = (await client.schedules.get('greeting')).spec;
  await printed('schedule', 'edit', 'greeting', '--cron', '0 4 29 2 *');
  expect((await client.schedules.get('greeting')).spec).toMatchObject({ timing: { cron: '0 4 29 2 *' }, job });
}
