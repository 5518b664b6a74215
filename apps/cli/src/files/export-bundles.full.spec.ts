import { copyFileSync, readdirSync } from 'node:fs';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { FakeSchedules } from '../testing/fake-schedules.spec-support.js';
import { useProjectFolder } from '../testing/project-folder.spec-support.js';

const cli = useCli();
useProjectFolder({ 'extract.py': 'extract', 'lib/db.py': 'db', 'out/.gitignore': '*.py' });

beforeEach(async () => {
  await cli.run('submit', '--with', 'extract.py', '--', 'ls');
  await cli.run('submit', '--with', 'lib/', '--', 'ls');
  const [first, second] = cli.cluster.submitted.map(({ exec }) => ({
    exec: { command: 'ls', files: exec?.files ?? [] },
  }));
  const timing = { interval: { everyMs: '60000' } };
  cli.cluster.queue = { queue: 'default' };
  cli.cluster.schedules = [
    { scheduleId: 'plain', spec: { timing, job: { ...first, onFailure: { ...second } } } },
    { scheduleId: 'steps', spec: { timing, job: { workflow: { steps: [{ name: 'a', job: { ...second } }] } } } },
  ];
  cli.freshIo();
});

describe('cluster export of schedules with files', () => {
  it('gives an empty cluster the same bundles', async () => {
    expect(await cli.run('cluster', 'export', 'out/all.yaml')).toBe(0);
    expect(cli.io.stderr.text).toContain('out/all.files');

    const empty = await new FakeSchedules().start();
    try {
      cli.freshIo({ SYNOD_ADDRESS: empty.address });
      expect(await cli.run('submit', 'out/all.yaml')).toBe(0);
      expect(empty.bundles.uploads).toEqual(cli.cluster.bundles.uploads);
      expect(empty.known.get('plain')?.spec?.job?.exec?.files).toEqual(cli.cluster.submitted[0]?.exec?.files);
    } finally {
      await empty.stop();
    }
  });

  it('is refused later if an archive was replaced', async () => {
    await cli.run('cluster', 'export', 'all.yaml');
    const [first, second] = readdirSync('all.files');
    copyFileSync(`all.files/${first}`, `all.files/${second}`);
    expect(await cli.run('validate', 'all.yaml')).toBe(2);
    expect(cli.io.stderr.text).toContain('was expected');
  });

  it("says that standard output can't hold the files", async () => {
    expect(await cli.run('cluster', 'export')).toBe(0);
    expect(cli.io.stdout.text).toContain(`sha256: ${cli.cluster.bundles.uploads[0]}`);
    expect(cli.io.stderr.text).toContain('the files of schedule steps are not in it');
  });

  it("exits with 1 if it can't get the files", async () => {
    cli.cluster.bundles.archives.clear();
    expect(await cli.run('cluster', 'export', 'all.yaml')).toBe(1);
    expect(cli.io.stderr.text).toContain('the files of schedule plain are not in it');
  });
});
