// Builds ESLint rules that keep the imports of a project pointing in one direction.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { ROOT } from '../../lib/workspace.mjs';

function importedFile(importer, path) {
  return resolve(dirname(importer), path.replace(/\.js$/, '.ts'));
}

/**
 * Returns a rule under which a file in `source` imports only from its own folder, without a cycle, and from folders
 * that come earlier in `order`. The subfolders of an `undivided` folder share its place. The top folders in `processes`
 * never import each other. Messages name `declaredIn` as the file that holds the order.
 */
export function folderOrder({ source, declaredIn, order, undivided = [], processes = [] }) {
  function folderOf(file) {
    const folder = relative(join(ROOT, source), dirname(file)) || '.';
    return undivided.find((parent) => folder.startsWith(`${parent}/`)) ?? folder;
  }

  /** The files of its own folder that a file loads at run time. */
  function loadedSiblings(file) {
    if (!existsSync(file)) return [];
    const imports = readFileSync(file, 'utf8').matchAll(/^(?:import|export) (?!type )[^;]*? from '(\.[^']+)'/gm);
    return [...imports]
      .map(([, path]) => importedFile(file, path))
      .filter((other) => folderOf(other) === folderOf(file));
  }

  /** Whether loading `file` also loads `wanted`. A cycle can't leave its folder without breaking the order. */
  function loads(file, wanted) {
    // Iterating over a Set also visits the items added during the iteration.
    const reached = new Set([file]);
    for (const next of reached) for (const sibling of loadedSiblings(next)) reached.add(sibling);
    return reached.has(wanted);
  }

  function crossesProcesses(importer, imported) {
    const [from] = folderOf(importer).split('/');
    const [to] = folderOf(imported).split('/');
    return from !== to && processes.includes(from) && processes.includes(to);
  }

  /** Returns the message id if the import is forbidden, and otherwise undefined. */
  function violationOf(importer, imported, isTypeOnly) {
    if (crossesProcesses(importer, imported)) return 'process';
    const from = order.indexOf(folderOf(importer));
    const to = order.indexOf(folderOf(imported));
    if (from === -1 || to === -1) return 'unlisted';
    if (to > from) return 'order';
    return to === from && !isTypeOnly && loads(imported, importer) ? 'cycle' : undefined;
  }

  return {
    meta: {
      type: 'problem',
      schema: [],
      messages: {
        order:
          `{{from}} comes before {{to}} in the order of ${declaredIn}, so it must not import from there. ` +
          'Move what both need to an earlier folder, or make the call from a later one.',
        unlisted: `Both {{from}} and {{to}} need a place in the order of ${declaredIn}.`,
        cycle:
          'That file already loads this one: this import would close a cycle. Move what both need to a third file.',
        process: '{{from}} and {{to}} run in different processes. Move what both need to a shared folder.',
      },
    },
    create({ filename, report }) {
      const check = ({ source: node, importKind, exportKind }) => {
        if (typeof node?.value !== 'string' || !node.value.startsWith('.')) return;
        const imported = importedFile(filename, node.value);
        const isTypeOnly = (importKind ?? exportKind) === 'type';
        const messageId = violationOf(filename, imported, isTypeOnly);
        if (messageId === undefined) return;
        report({ node, messageId, data: { from: folderOf(filename), to: folderOf(imported) } });
      };
      return { ImportDeclaration: check, ImportExpression: check, ExportNamedDeclaration: check };
    },
  };
}
