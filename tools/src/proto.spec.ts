import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const ROOT = join(__dirname, '../..');

/** A temporary copy of the protos with one change applied. */
class ChangedSchema {
  private readonly folder = mkdtempSync(join(tmpdir(), 'synod-proto-'));

  constructor(file: string, from: string, to: string) {
    for (const it of ['proto', 'buf.yaml']) cpSync(join(ROOT, it), join(this.folder, it), { recursive: true });
    const path = join(this.folder, 'proto/synod/v1', file);
    const text = readFileSync(path, 'utf8');
    if (!text.includes(from)) throw new Error(`${file} has no ${from}`);
    writeFileSync(path, text.replace(from, to));
  }

  /** Runs buf on the copy, as `npm run lint` does on the repository, and then deletes the copy. */
  buf(...args: readonly string[]): { readonly status: number | null; readonly output: string } {
    const buf = join(ROOT, 'node_modules/@bufbuild/buf/bin/buf');
    const { status, stdout, stderr } = spawnSync(process.execPath, [buf, ...args], {
      cwd: this.folder,
      encoding: 'utf8',
    });
    rmSync(this.folder, { recursive: true });
    return { status, output: stdout + stderr };
  }

  breaking() {
    return this.buf('breaking', 'proto', '--against', join(ROOT, 'proto/releases/0.8.binpb'));
  }
}

describe('a change of the schema', () => {
  it.each([
    ['a field taken away', 'string job_id = 1;', ''],
    ['a field with another number', 'bool replayed = 2;', 'bool replayed = 20;'],
    ['a field of another type', 'uint32 page_size = 1;', 'string page_size = 1;'],
    ['a call taken away', 'rpc CancelJob(CancelJobRequest) returns (CancelJobResponse);', ''],
  ])('%s is refused against a release', (_what, from, to) => {
    const { status, output } = new ChangedSchema('job_service.proto', from, to).breaking();
    expect(status).not.toBe(0);
    expect(output).toContain('job_service.proto');
  });

  it('a new field is not', () => {
    const added = 'bool replayed = 2;\n  string added_later = 400;';
    expect(new ChangedSchema('job_service.proto', 'bool replayed = 2;', added).breaking()).toEqual({
      status: 0,
      output: '',
    });
  });

  it('lint refuses what is not named as the rest is', () => {
    const { status, output } = new ChangedSchema('job_service.proto', 'bool replayed = 2;', 'bool isReplayed = 2;').buf(
      'lint',
    );
    expect(status).not.toBe(0);
    expect(output).toContain('lower_snake_case');
  });
});
