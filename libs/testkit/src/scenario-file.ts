import { readFileSync, writeFileSync } from 'node:fs';

/** A command of a scenario file, such as `submit report delay=5s`. */
export interface ScenarioCommand {
  readonly name: string;
  /** The arguments without a `=`, in order. */
  readonly words: readonly string[];
  /** The arguments of the form `key=value`. */
  readonly named: ReadonlyMap<string, string>;
}

/**
 * Passes each command of a scenario file to `run`, which returns the command's output. Returns the actual and the expected
 * output for the test to compare, each headed by its command.
 *
 * With SYNOD_UPDATE_SCENARIOS=1, the file is first rewritten from the actual output. Review the diff before keeping it.
 */
export function playScenarioFile(
  path: string,
  run: (command: ScenarioCommand) => string,
): { readonly actual: readonly string[]; readonly expected: readonly string[] } {
  const scenario = parseScenario(readFileSync(path, 'utf8'));
  const found = scenario.commands.map(({ line }) => run(parseCommand(line)));
  const actual = scenario.commands.map(({ line }, index) => `${line}\n${found[index]}`);
  if (process.env['SYNOD_UPDATE_SCENARIOS'] === '1') {
    writeFileSync(path, scenario.render(found));
    return { actual, expected: actual };
  }
  return { actual, expected: scenario.commands.map(({ line, expected }) => `${line}\n${expected}`) };
}

function parseCommand(line: string): ScenarioCommand {
  const [name = '', ...rest] = line.trim().split(/\s+/);
  const pairs = rest.filter((word) => word.includes('=')).map((word) => word.split('=', 2) as [string, string]);
  return { name, words: rest.filter((word) => !word.includes('=')), named: new Map(pairs) };
}

interface Scenario {
  readonly commands: readonly { readonly line: string; readonly expected: string }[];
  /** Renders the file with the actual output in place of the expected output. */
  render(found: readonly string[]): string;
}

/** Parses a scenario file. Each command is followed by `----` and its expected output, up to an empty line. */
function parseScenario(source: string): Scenario {
  const blocks = source.trimEnd().split(/\n\n+/);
  const parsed = blocks.map((block) => {
    const lines = block.split('\n');
    const comments = lines.filter((line) => line.startsWith('#'));
    const rest = lines.filter((line) => !line.startsWith('#'));
    const separator = rest.indexOf('----');
    const line = rest[0] ?? '';
    return { comments, line, expected: separator < 0 ? '' : rest.slice(separator + 1).join('\n') };
  });
  const runnable = parsed.filter(({ line }) => line !== '');
  return {
    commands: runnable,
    render: (found) => {
      const left = [...found];
      const rendered = parsed.map(({ comments, line }) => {
        const output = line === '' ? undefined : (left.shift() ?? '');
        const body = output === undefined ? [] : output === '' ? [line, '----'] : [line, '----', output];
        return [...comments, ...body].join('\n');
      });
      return `${rendered.join('\n\n')}\n`;
    },
  };
}
