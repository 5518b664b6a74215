import { useCli } from '../testing/cli-bench.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';

const cli = useCli();
useProjectFolder({ 'lib/db.py': 'db', 'lib/.env': 'PASSWORD=made-up' });

const READERS = ['validate', 'plan', 'submit', 'diff', 'apply'];

it.each(READERS)('%s refuses a placeholder as a webhook key, and says how to pass the real key', async (command) => {
  writeFiles({ 'jobs.yaml': 'schedules:\n  s:\n    webhook: {verify: token, key: $DEPLOY_KEY}\n    job: {exec: ls}' });
  expect(await cli.run(command, 'jobs.yaml')).toBe(2);
  expect(cli.io.stderr.text).toMatch(/jobs.yaml:3: .* has \$DEPLOY_KEY in webhook.key, .*--webhook-key-file/);
});

it.each(READERS)('%s refuses a job file that sends a folder with credentials, and uploads nothing', async (command) => {
  writeFiles({
    'jobs.yaml': 'schedules:\n  a: {files: [lib/db.py], job: {exec: ls}}\n  b: {files: [lib], job: {exec: ls}}',
  });
  expect(await cli.run(command, 'jobs.yaml')).toBe(2);
  expect(cli.io.stderr.text).toMatch(/jobs.yaml:3: .*lib\/\.env.*\.gitignore.*name it/);
  expect(cli.cluster.bundles.uploads).toEqual([]);
});

it.each(['run', 'submit'])('%s --with sends the credentials in a folder only if they are named', async (command) => {
  expect(await cli.run(command, '--with', 'lib', '--', 'ls')).toBe(2);
  expect(cli.cluster.bundles.uploads).toEqual([]);
  cli.freshIo();
  expect(await cli.run(command, '--with', 'lib', '--with', 'lib/.env', '--', 'ls')).toBe(0);
  expect(cli.cluster.bundles.uploads).toHaveLength(1);
  expect(cli.io.stderr.text).not.toContain('credentials');
});
