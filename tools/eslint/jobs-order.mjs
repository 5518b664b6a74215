// An ESLint rule that keeps the imports in libs/jobs/src pointing in one direction. libs/jobs/README.md explains the
// order.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ROOT } from '../lib/workspace.mjs';

const SOURCE = join(ROOT, 'libs/jobs/src');

/** Records of different subjects refer to each other, so this folder's subfolders share its place in the order. */
const RECORDS = 'model/records';

/** Every folder, lowest first. A file imports only from its own folder and from folders that are listed before it. */
const ORDER = [
  'collections',
  'record-declarations',

  RECORDS,
  'model/commands',
  'model/rows',
  'model/storage',
  'model/tables',
  'model/tables/backlog',
  'model/tables/keys',
  'model/tables/queues',
  'model/tables/schedules',
  'model/tables/values',
  'model/tables/workers',
  'model/tables/jobs',
  'model',

  // The features that the life cycle calls.
  'features/placement',
  'features/parameters',
  'features/notifications',
  'features/secrets',
  'features/sweeps',
  'features/run-days',
  'features/used-days',
  'features/values',

  'life-cycle',

  // The features that may call the life cycle.
  'features/backlog',
  'features/idempotency-keys',
  'features/bundles',
  'features/unique-jobs',
  'features/queues',
  'features/signals',
  'features/durable-steps/signals',
  'features/durable-steps/messages',
  'features/durable-steps/calls',
  'features/durable-steps',
  'features/run-waits',
  'features/outdated-runs',
  'features/workflows',
  'features/durable-steps/retry',
  'features/workers',
  'features/worker-holds',
  'features/schedules',
  'features/webhooks',
  'features/workdays',
  'features/definitions',
  'features/jobs',
  'features/deletion',
  'features/feature-levels',
  'features/backup',
  'features/cluster-time',
  'features/access',

  'checkpoints/version-0.1',
  'checkpoints',
  'state-machine',
  '.',
];

function folderOf(file) {
  const folder = relative(SOURCE, dirname(file)) || '.';
  return folder.startsWith(`${RECORDS}/`) ? RECORDS : folder;
}

function importedFile(importer, path) {
  return resolve(dirname(importer), path.replace(/\.js$/, '.ts'));
}

/** The files of its own folder that a file loads at run time. */
function loadedSiblings(file) {
  if (!existsSync(file)) return [];
  const imports = readFileSync(file, 'utf8').matchAll(/^(?:import|export) (?!type )[^;]*? from '(\.[^']+)'/gm);
  return [...imports].map(([, path]) => importedFile(file, path)).filter((other) => folderOf(other) === folderOf(file));
}

/** Whether loading `file` also loads `wanted`. A cycle can't leave its folder without breaking the order. */
function loads(file, wanted) {
  // Iterating over a Set also visits the items added during the iteration.
  const reached = new Set([file]);
  for (const next of reached) for (const sibling of loadedSiblings(next)) reached.add(sibling);
  return reached.has(wanted);
}

/** Returns the message id if the import is forbidden, and otherwise undefined. */
function violationOf(importer, imported, isTypeOnly) {
  const from = ORDER.indexOf(folderOf(importer));
  const to = ORDER.indexOf(folderOf(imported));
  if (from === -1 || to === -1) return 'unlisted';
  if (to > from) return 'order';
  return to === from && !isTypeOnly && loads(imported, importer) ? 'cycle' : undefined;
}

export const jobsOrder = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      order:
        '{{from}} comes before {{to}} in the order of tools/eslint/jobs-order.mjs, so it must not import from there. ' +
        'Move what both need to an earlier folder, or make the call from a later one.',
      unlisted: 'Both {{from}} and {{to}} need a place in the order of tools/eslint/jobs-order.mjs.',
      cycle: 'That file already loads this one: this import would close a cycle. Move what both need to a third file.',
    },
  },
  create({ filename, report }) {
    const check = ({ source, importKind, exportKind }) => {
      if (typeof source?.value !== 'string' || !source.value.startsWith('.')) return;
      const imported = importedFile(filename, source.value);
      const isTypeOnly = (importKind ?? exportKind) === 'type';
      const messageId = violationOf(filename, imported, isTypeOnly);
      if (messageId === undefined) return;
      report({ node: source, messageId, data: { from: folderOf(filename), to: folderOf(imported) } });
    };
    return { ImportDeclaration: check, ImportExpression: check, ExportNamedDeclaration: check };
  },
};
