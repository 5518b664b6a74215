import { unseal } from './bytes.js';
import type { BatchUpdate } from './history-group-index.js';
import { blockKey, entriesWhere, rowKey } from './history-index.js';
import type { JobPlace } from './history-index.js';
import { textOfKey } from './history-store.js';
import type { BatchChange, BlockKey, BlockSummary } from './history-store.js';
import { SpanPlaces, termKey } from './history-terms.js';
import { sealed, summarize, toJson } from './history-writes.js';
import type { Written } from './history-writes.js';
import type { Tree, WriteSink } from './lmdb-environment.js';

type Trees = Readonly<Record<'blocks' | 'jobs' | 'terms' | 'writes', Tree>>;

/** A row to store, or to remove if it has no value. */
type RowChange = readonly [tree: Tree, key: Buffer, value?: Buffer];

/**
 * Plans the removal of jobs from one batch, whose summary is `written` and whose blocks are `before`. The blocks that
 * don't change are not read: the batch's index rows are filtered instead of being built again.
 */
export function planRewrite(
  trees: Trees,
  written: Written,
  before: readonly BlockSummary[],
  { batch, removed, replaced }: BatchChange,
): BatchUpdate & { readonly change: (sink: WriteSink) => void } {
  const key = blockKey(batch);
  const changes: RowChange[] = [
    ...removed.map((block): RowChange => [trees.blocks, blockKey(block)]),
    ...replaced.map((block): RowChange => [trees.blocks, blockKey(block), sealed(block.records)]),
  ];
  const change = (sink: WriteSink): void => {
    for (const [tree, row, value] of changes) {
      if (value === undefined) sink.remove(tree, row);
      else sink.put(tree, row, value);
    }
  };
  const { rows, terms = [] } = written;
  if (removed.length === before.length) {
    for (const row of rows) changes.push([trees.jobs, rowKey(row, key)]);
    for (const [span, names] of terms) for (const term of names) changes.push([trees.terms, termKey(term, span, key)]);
    changes.push([trees.writes, key]);
    return { key, before, after: [], change };
  }

  /** Filters one index row, and returns whether anything is left of it. */
  const filterRow = (tree: Tree, row: Buffer, filter: (content: Buffer) => Buffer): boolean => {
    const content = unseal(tree.getBinary(row));
    const left = content && filter(content);
    if (left === undefined || left.length === 0) changes.push([tree, row]);
    else if (left.length !== content?.length) changes.push([tree, row, sealed(left)]);
    return left !== undefined && left.length > 0;
  };
  const jobsLeft = new Map([
    ...removed.map((block) => [textOfKey(block), NO_PLACES] as const),
    ...replaced.map((block) => [textOfKey(block), SpanPlaces.of(block.jobs)] as const),
  ]);
  const survivors = new SpanPlaces();
  const survivesIn = (block: BlockKey): ((job: JobPlace) => boolean) => {
    const places = jobsLeft.get(textOfKey(block));
    return (job) => {
      if (places?.has(job) === false) return false;
      survivors.add(job);
      return true;
    };
  };
  const rowsLeft = rows.filter((row) =>
    filterRow(trees.jobs, rowKey(row, key), (entries) => entriesWhere(row, entries, survivesIn)),
  );
  const termsLeft = terms
    .map(([span, names]) => {
      const isLeft = (term: number): boolean =>
        filterRow(trees.terms, termKey(term, span, key), (places) => survivors.filter(span, places));
      return [span, names.filter(isLeft)] as const;
    })
    .filter(([, names]) => names.length > 0);

  const replacements = new Map(replaced.map((block) => [textOfKey(block), block]));
  const after = before.flatMap((block): readonly BlockSummary[] => {
    const name = textOfKey(block);
    if (!jobsLeft.has(name)) return [block];
    const replacement = replacements.get(name);
    return replacement === undefined ? [] : [replacement];
  });
  changes.push([trees.writes, key, toJson(summarize(after, rowsLeft, termsLeft))]);
  return { key, before, after, change };
}

const NO_PLACES = new SpanPlaces();
