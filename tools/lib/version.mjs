import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './workspace.mjs';

export const VERSION_FILE = 'libs/base/src/version.ts';

export const [, VERSION] = /VERSION = '(.+)'/.exec(readFileSync(join(ROOT, VERSION_FILE), 'utf8'));

/** The major and minor version, such as `0.5`. All releases of a series have the same protos. */
export const SERIES = VERSION.split('.', 2).join('.');

/** Where the version is repeated outside package.json files. Each match of `pattern` must be `value`. */
export const VERSION_COPIES = [
  { file: 'sdks/python/pyproject.toml', pattern: /(?<=^version = ")[^"]+/gm, value: VERSION },
  { file: 'sdks/python/src/synod/client/_request.py', pattern: /(?<="synod-python\/)[^"]+/g, value: SERIES },
  { file: 'deploy/helm/synod/Chart.yaml', pattern: /(?<=^(?:version|appVersion): ).+/gm, value: VERSION },
  { file: 'docs/operating/kubernetes.md', pattern: /(?<=synod-\$target:)\S+/g, value: VERSION },
  { file: 'docs/operating/services.md', pattern: /(?<=synod-coordinator-)\d\S*?(?=\.tgz| )/g, value: VERSION },
];
