import { JOB_FILE_SCHEMA } from '@synod/job-file/schema';
import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';

describe('the JSON Schema of job files', () => {
  it('is printed by `synod schema`, without a cluster', async () => {
    const io = new FakeIo({ SYNOD_ADDRESS: '127.0.0.1:1' });
    await expect(runCli(['schema'], io)).resolves.toBe(0);
    expect(JSON.parse(Buffer.from(io.stdout.text, 'latin1').toString())).toEqual(JOB_FILE_SCHEMA);
  });
});
