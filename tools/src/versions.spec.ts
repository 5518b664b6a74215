import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { evaluate } from './evaluate.spec-support.js';

interface Range {
  readonly oldest: string;
  readonly newest: string;
}

interface Environment {
  readonly node?: string;
  readonly bun?: string;
  readonly python?: string;
  readonly packages?: Readonly<Record<string, string>>;
}

function read(path: string): string {
  return readFileSync(join(__dirname, '../..', path), 'utf8');
}

/** The rows of the manual's table, by the software's name. */
function rangesOfManual(): Record<string, Range> {
  const rows = read('docs/reference/versions.md').matchAll(/^\| `?([^|`]+)`? \| ([\d.]+) \| ([\d.]+) \|/gm);
  return Object.fromEntries([...rows].map(([, name = '', oldest = '', newest = '']) => [name, { oldest, newest }]));
}

/** The lowest and the highest of these versions, without their patch numbers. */
function rangeOf(versions: readonly (string | undefined)[]): Range {
  const sorted = versions
    .filter((version) => version !== undefined)
    .map((version) => version.split('.').slice(0, 2).join('.'))
    .toSorted((left, right) => left.localeCompare(right, 'en', { numeric: true }));
  return { oldest: sorted[0] ?? '', newest: sorted.at(-1) ?? '' };
}

describe("the manual's table of supported versions", () => {
  const ranges = rangesOfManual();

  it('has exactly the ranges whose ends the matrix tests', () => {
    const matrix = evaluate('matrix/environments.mjs', '({ ...it })').result as {
      ENVIRONMENTS: Record<string, Environment>;
      PYTHON_LIBRARIES: Record<string, Range>;
    };
    const environments = Object.values(matrix.ENVIRONMENTS);
    const rangeOfPackage = (name: string) => rangeOf(environments.map(({ packages }) => packages?.[name]));

    expect(ranges).toEqual({
      Node: rangeOf(environments.map(({ node }) => node)),
      Bun: rangeOf(environments.map(({ bun }) => bun)),
      '@opentelemetry/api': rangeOfPackage('@opentelemetry/api'),
      '@sentry/node': rangeOfPackage('@sentry/node'),
      bullmq: rangeOfPackage('bullmq'),
      Python: rangeOf(environments.map(({ python }) => python)),
      ...matrix.PYTHON_LIBRARIES,
    });
  });

  it('starts at the Node that the packages require, and they set no upper limit', () => {
    const oldest = ranges['Node']?.oldest;
    expect(JSON.parse(read('package.json'))).toMatchObject({ engines: { node: `>=${oldest}.0` } });
    expect(read('deploy/debian/control')).toContain(`Recommends: nodejs (>= ${oldest})\n`);
    expect(read('deploy/debian/postinst')).toContain(`"$node" lt ${oldest};`);
  });

  it("starts at the OpenTelemetry that the client's package accepts", () => {
    const oldest = ranges['@opentelemetry/api']?.oldest;
    expect(read('tools/packaging/client/main.mjs')).toContain(`'@opentelemetry/api': '^${oldest}.0'`);
  });

  it('starts at the versions that pyproject.toml requires', () => {
    expect(read('sdks/python/pyproject.toml')).toContain(`requires-python = ">=${ranges['Python']?.oldest}"`);
    expect(evaluate('matrix/python-requirements.mjs', 'it.lowerBounds()').result).toMatchObject({
      django: ranges['django']?.oldest,
      'opentelemetry-api': ranges['opentelemetry-api']?.oldest,
    });
  });
});
