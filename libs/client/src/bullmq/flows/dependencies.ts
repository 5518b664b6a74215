import type { DependencyOpts, IQueueBackend } from 'bullmq';
import { warn } from '../errors.js';
import { readJson, readResult } from '../jobs/read.js';
import { mapInParallel, rangeOf } from '../lists.js';
import type { Scope } from '../scope.js';
import { countDependencies, fetchDependencies, readDependencies } from './children.js';
import type { Dependency, FetchedDependency } from './children.js';
import { noteChildren } from './noted-children.js';

const DEFAULT_PAGE_SIZE = 20;

function ofKind(dependencies: readonly Dependency[], kind: string): Dependency[] {
  return dependencies.filter((dependency) => dependency.kind === kind);
}

function pageOf(all: Dependency[], { cursor = 0, count = DEFAULT_PAGE_SIZE }: DependencyOpts = { count: Infinity }) {
  return { items: all.slice(cursor, cursor + count), next: cursor + count < all.length ? cursor + count : 0 };
}

async function reasonsOf(scope: Scope, children: readonly Dependency[]): Promise<Record<string, string>> {
  const failed = await fetchDependencies(scope, children);
  return Object.fromEntries(
    failed.map(({ key, job }) => [key, job.attempts.at(-1)?.message ?? 'the job has been removed']),
  );
}

export function dependencyMethods(scope: Scope, qualifiedName: string) {
  async function resultText(parentId: string, { step, job }: FetchedDependency): Promise<string> {
    const received = scope.activeJobs.find(scope.queue, parentId)?.context.resultTexts[step];
    if (received !== undefined) return received;
    if (job.attemptsNotKept)
      warn("On Synod, only its parent's processor gets the return value of a removed child. Others get null.");
    return readResult(scope, job);
  }

  async function resultValue(parentId: string, child: FetchedDependency): Promise<unknown> {
    return JSON.parse(await resultText(parentId, child));
  }

  return {
    async getProcessedChildrenValues(id) {
      const active = scope.activeJobs.find(scope.queue, id);
      // A parent that a failed child has started may have children that have completed since.
      if (active && !active.envelope.children?.some(({ onFailure }) => onFailure === 'continueParent')) {
        const { resultTexts } = active.context;
        const completed = active.envelope.children?.filter(({ step }) => step in resultTexts) ?? [];
        return Object.fromEntries(completed.map(({ key, step }) => [key, resultTexts[step] ?? 'null']));
      }
      const processed = await fetchDependencies(scope, ofKind(await readDependencies(scope, id), 'processed'));
      return Object.fromEntries(
        await mapInParallel(processed, async (child) => [child.key, await resultText(id, child)]),
      );
    },

    async getIgnoredChildrenFailures(id) {
      return reasonsOf(scope, ofKind(await readDependencies(scope, id), 'ignored'));
    },

    async getDependencyCounts(id, kinds) {
      const counts = await countDependencies(scope, id);
      return kinds.map((kind) => counts.get(kind) ?? 0);
    },

    async getDependencies(id, options) {
      const dependencies = await readDependencies(scope, id);
      const wantsAll = !Object.values(options).some(Boolean);
      const page = (kind: keyof typeof options) =>
        pageOf(wantsAll || options[kind] ? ofKind(dependencies, kind) : [], options[kind]);
      const completed = await fetchDependencies(scope, page('processed').items);
      const values = await mapInParallel(completed, async (child): Promise<[string, unknown]> => [
        child.key,
        await resultValue(id, child),
      ]);
      const processed = Object.fromEntries(values);
      const ignored = await reasonsOf(scope, page('ignored').items);
      const unprocessed = page('unprocessed').items.map(({ key }) => key);
      const failed = page('failed').items.map(({ key }) => key);
      noteChildren(scope, dependencies);
      if (wantsAll) return { processed, ignored, unprocessed, failed };
      return {
        ...(options.processed && { processed, nextProcessedCursor: page('processed').next }),
        ...(options.ignored && { ignored, nextIgnoredCursor: page('ignored').next }),
        ...(options.unprocessed && { unprocessed, nextUnprocessedCursor: page('unprocessed').next }),
        ...(options.failed && { failed, nextFailedCursor: page('failed').next }),
      };
    },

    /** `key` is a parent's key, followed by `:processed` or `:dependencies`. */
    async paginate(key, { start, end }) {
      const id = key.slice(qualifiedName.length + 1, key.lastIndexOf(':'));
      const isProcessed = key.endsWith(':processed');
      const all = ofKind(await readDependencies(scope, id), isProcessed ? 'processed' : 'unprocessed');
      const page = await fetchDependencies(scope, rangeOf(all, start, end));
      return {
        cursor: '0',
        total: all.length,
        items: await mapInParallel(page, async (child) => ({
          id: child.key,
          ...(isProcessed && { v: await resultValue(id, child) }),
        })),
        jobs: await mapInParallel(page, ({ job }) => readJson(scope, job)),
      };
    },
  } satisfies Partial<IQueueBackend>;
}
