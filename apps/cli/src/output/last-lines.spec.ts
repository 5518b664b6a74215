import type { LogChunk } from '@synod/client';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { output } from '../testing/fake-cluster.spec-support.js';
import { LastLines } from './last-lines.js';

/** Splits a text into log chunks of `size` bytes. */
function pieces(text: string, size: number): LogChunk[] {
  return Array.from({ length: Math.ceil(text.length / size) }, (_, index) => {
    const data = Buffer.from(text.slice(index * size, (index + 1) * size));
    return { attempt: 1, stream: 'stdout', position: index * size, data, truncated: false, times: [] };
  });
}

/** A reference implementation that takes the last lines from the whole text at once. */
function lastOf(text: string, count: number): string {
  const lines = text.split(/(?<=\n)/);
  return lines.slice(Math.max(0, lines.length - count)).join('');
}

describe('the last lines of an output', () => {
  it.each(['one\ntwo\n\nfour\n', 'one\ntwo\n\nfour', '\n\n', 'x', 'long line\n'])(
    'of %j, however it is cut',
    (text) => {
      for (let size = 1; size <= text.length; size += 1)
        for (let count = 0; count < 7; count += 1) {
          const last = new LastLines(count);
          for (const chunk of pieces(text, size)) last.add(chunk);
          const taken = [...last.take()];
          expect([size, count, taken.map(({ data }) => Buffer.from(data)).join('')]).toEqual([
            size,
            count,
            lastOf(text, count),
          ]);
          for (const { position, data } of taken) expect(text.slice(position)).toContain(Buffer.from(data).toString());
        }
    },
  );

  it('keep their count when the end of the output is lost', () => {
    const last = new LastLines(2);
    for (const chunk of pieces('a\nb\nc\n', 6)) last.add(chunk);
    last.add({ attempt: 1, stream: 'stdout', position: 99, data: Buffer.alloc(0), truncated: true, times: [] });
    expect([...last.take()]).toMatchObject([{ data: Buffer.from('b\nc\n') }, { truncated: true }]);
  });

  const cli = useCli();

  it('come from the requested streams, and following resumes after them', async () => {
    cli.cluster.fate = {
      attempt: { state: 'ATTEMPT_STATE_SUCCEEDED' },
      output: [output('STDOUT', 0, 'a\nb\n'), output('STDERR', 0, 'e\n'), output('STDOUT', 4, 'c\n')],
    };
    await cli.run('submit', '--', 'true');
    cli.freshIo();
    await expect(cli.run('logs', '-n', '2', 'j1')).resolves.toBe(0);
    expect([cli.io.stdout.text, cli.io.stderr.text]).toEqual(['c\n', 'e\n']);
    cli.freshIo();
    await expect(cli.run('logs', '-fn', '2', '--stdout', 'j1')).resolves.toBe(0);
    expect([cli.io.stdout.text, cli.io.stderr.text]).toEqual(['b\nc\n', '']);
    expect(cli.cluster.logsAsked.at(-1)).toMatchObject({ attempt: 1, stdoutPosition: '6', stderrPosition: '2' });
  });

  it('are followed from the given position for a stream that had no output', async () => {
    cli.cluster.fate = { attempt: { state: 'ATTEMPT_STATE_SUCCEEDED' }, output: [output('STDERR', 0, 'e\n')] };
    await cli.run('submit', '--', 'true');
    await expect(cli.run('logs', '-fn', '2', '--stdout-position', '4', 'j1')).resolves.toBe(0);
    expect(cli.cluster.logsAsked.at(-1)).toMatchObject({ stdoutPosition: '4', stderrPosition: '2' });
  });
});
