import { useCli } from '../../testing/cli-bench.spec-support.js';
import { output } from '../../testing/fake-cluster.spec-support.js';

const cli = useCli();

const ofChild = (part: string, stream: 'STDOUT' | 'STDERR', text: string) => ({
  ...output(stream, 0, text),
  part,
  cursor: `after-${part}`,
});

describe('the output of child jobs', () => {
  beforeEach(() => {
    cli.cluster.fate = {
      output: [ofChild('0', 'STDOUT', 'a\nb'), ofChild('1', 'STDERR', 'c\n'), ofChild('2', 'STDOUT', 'd')],
    };
  });

  it('is printed by run, each line after the name of its child', async () => {
    await expect(cli.run('run', '--array', '3', '--', 'true')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('[0] a\n[0] b\n[2] d\n');
    expect(cli.io.stderr.text).toBe('[1] c\n');
    expect(cli.cluster.logsAsked[0]?.children).toBe(true);
  });

  it('counts an unended line for --tail, and is followed from the last cursor', async () => {
    await cli.run('submit', '--array', '3', '--', 'true');
    const before = cli.io.stdout.text;
    await cli.run('job', 'logs', 'j1', '--tail', '2', '--stdout');
    expect(cli.io.stdout.text).toBe(`${before}[0] b\n[2] d\n`);
    await cli.run('job', 'logs', 'j1', '--tail', '0', '--follow');
    expect(cli.cluster.logsAsked.at(-1)).toMatchObject({ follow: true, cursor: 'after-2', attempt: 0 });
  });
});
