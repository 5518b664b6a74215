// An ESLint rule that enforces the layers in apps/coordinator/src. From lowest to highest, they are kernel, api,
// features and the top-level files. A file must not import from a higher layer.
import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { filesUnder, ROOT } from '../../lib/workspace.mjs';

const SOURCE = join(ROOT, 'apps/coordinator/src');

/** The layer of a file, and its feature if it belongs to one. */
function placeOf(file) {
  const [layer, ...rest] = relative(SOURCE, file).split(sep);
  if (!['kernel', 'api', 'features'].includes(layer)) return { layer: 'top' };
  if (layer !== 'features' || rest.length < 2) return { layer };
  return { layer, feature: rest[0], isIndex: rest.length === 2 && rest[1] === 'index.js' };
}

/** The other features that a feature imports, not counting its tests. */
function dependenciesOf(feature) {
  const isSource = (path) => path.endsWith('.ts') && !/\.spec(-support)?\.ts$/.test(path);
  const imported = filesUnder(join(SOURCE, 'features', feature), isSource).flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/from '(\.[^']+)'/g)].map(
      ([, path]) => placeOf(resolve(dirname(file), path)).feature,
    ),
  );
  return new Set(imported.filter((other) => other !== undefined && other !== feature));
}

function dependsOn(feature, wanted) {
  // Iterating over a Set also visits the items added during the iteration.
  const reached = new Set([feature]);
  for (const next of reached) for (const dependency of dependenciesOf(next)) reached.add(dependency);
  return reached.has(wanted);
}

/** Returns the message id if the import is forbidden, and otherwise undefined. */
function violationOf(from, to) {
  if (from.layer === 'top') return undefined;
  if (from.layer === 'kernel') return to.layer === 'kernel' ? undefined : 'kernel';
  if (to.layer === 'top') return 'top';
  if (from.layer === 'api') return to.layer === 'features' ? 'api' : undefined;
  if (to.feature === undefined || to.feature === from.feature) return undefined;
  if (!to.isIndex) return 'index';
  return dependsOn(to.feature, from.feature) ? 'cycle' : undefined;
}

export const coordinatorLayers = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      kernel: 'The kernel imports nothing outside kernel/. Let the feature register a hook or a listener.',
      api: 'The API imports no feature. Declare what the API needs in the entry of the RPC.',
      top: 'The top-level files assemble the coordinator, so no lower layer may import them.',
      index: 'Import another feature through its index.ts, and export there what you need.',
      cycle: 'That feature already depends on this one: this import would close a cycle.',
    },
  },
  create({ filename, report }) {
    const from = placeOf(filename);
    const check = ({ source }) => {
      if (typeof source?.value !== 'string' || !source.value.startsWith('.')) return;
      const messageId = violationOf(from, placeOf(resolve(dirname(filename), source.value)));
      if (messageId !== undefined) report({ node: source, messageId });
    };
    return { ImportDeclaration: check, ImportExpression: check, ExportNamedDeclaration: check };
  },
};
