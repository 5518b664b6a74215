import type { Job } from '../api/types.js';
import { Ago } from '../components/marks.js';
import type { Column } from '../components/table.js';

/** The title of the list for each value of the parameter `sort`. */
export const SORT_TITLES: Readonly<Record<string, string>> = {
  '': 'Newest first',
  finished: 'Finished jobs, latest first',
  due: 'Waiting jobs, soonest first',
  priority: 'Ready jobs, highest priority first',
};

export const SORT_NAMES = { '': 'Submitted', finished: 'Finished', due: 'Due', priority: 'Priority' };

/** The column that shows what a list is sorted by. */
export const SORT_COLUMNS: Readonly<Record<string, Column<Job>>> = {
  finished: { title: 'Finished', cell: ({ finishedAtMs }) => finishedAtMs && <Ago timeMs={finishedAtMs} /> },
  due: { title: 'Due', cell: ({ waitsUntilMs }) => waitsUntilMs && <Ago timeMs={waitsUntilMs} /> },
  priority: { title: 'Priority', variant: 'number', cell: ({ spec }) => String(spec?.priority ?? 0) },
};
