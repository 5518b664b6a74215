import { writeFileSync } from 'node:fs';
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

it.each(
  [
    ['submit', '--idempotency-key', 'run-$DATE', '--', 'ls'],
    ['submit', '--idempotency-key', 'run-$DATE', 'jobs.yaml'],
    ['run', '--idempotency-key', 'run-$DATE', '--', 'ls'],
    ['submit', '--unique-key', 'run-$DATE', '--', 'ls'],
    ['submit', '--limit-key', 'run-$DATE', '--', 'ls'],
    ['submit', '--placement-key', 'run-$DATE', '--', 'ls'],
    ['job', 'resubmit', 'j1', '--idempotency-key', 'run-$DATE'],
    ['job', 'signal', 'j1', '--idempotency-key', 'run-$DATE'],
    ['job', 'send', 'j1', 'topic', '--idempotency-key', 'run-$DATE'],
    ['job', 'send', 'run-$DATE', 'topic', '--handler', 'h'],
    ['schedule', 'trigger', 's', '--idempotency-key', 'run-$DATE'],
    ['schedule', 'backfill', 's', '--idempotency-key', 'run-$DATE'],
  ].map((words) => [words.join(' '), words] as const),
)('synod %s refuses the placeholder in its key', async (_line, words) => {
  expect(await cli.run(...words)).toBe(2);
  expect(cli.io.stderr.text).toContain('has $DATE, which nothing has expanded');
  expect(cli.cluster.submitted).toEqual([]);
});

it('a list can still select the jobs whose key was a placeholder', async () => {
  expect(await cli.run('jobs', '--unique-key', 'run-$DATE')).toBe(0);
});

it.each(['create', 'edit'])('schedule %s refuses a key file that holds a placeholder', async (command) => {
  writeFiles({ key: '${DEPLOY_KEY}\n' });
  expect(await cli.run('schedule', command, 's', '--webhook', 'token', '--webhook-key-file', 'key', '--', 'ls')).toBe(
    2,
  );
  expect(cli.io.stderr.text).toContain('--webhook-key-file key has ${DEPLOY_KEY}, which nothing expands');
});

describe('a ready archive with credentials', () => {
  async function submitArchive(keys: (sha256: string) => object): Promise<number> {
    const { packBundle } = await import('@synod/bundles');
    const { archive, sha256 } = await packBundle('.', ['lib', 'lib/.env']);
    writeFileSync('lib.tgz', archive);
    writeFiles({ 'jobs.json': JSON.stringify({ exec: 'ls', files: [{ archive: 'lib.tgz', ...keys(sha256) }] }) });
    return cli.run('submit', 'jobs.json');
  }

  it('is refused if it names only their folder, and nothing is uploaded', async () => {
    expect(await submitArchive(() => ({ paths: ['lib'] }))).toBe(2);
    expect(cli.io.stderr.text).toMatch(/credentials.*: lib\/\.env\. .*paths/);
    expect(cli.cluster.bundles.uploads).toEqual([]);
  });

  it('is sent if its paths name them', async () => {
    expect(await submitArchive(() => ({ paths: ['./lib/.env'] }))).toBe(0);
    expect(cli.cluster.bundles.uploads).toHaveLength(1);
  });

  it('is sent if it is given with its id, as in an export', async () => {
    expect(await submitArchive((sha256) => ({ sha256, paths: ['lib'] }))).toBe(0);
    expect(cli.cluster.bundles.uploads).toHaveLength(1);
  });
});
