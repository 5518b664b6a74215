import { Select } from '../components/fields.js';
import { here, navigate } from '../shell/router.js';

/** The title of the list for each value of the parameter `sort`. */
export const SORT_TITLES: Readonly<Record<string, string>> = {
  '': 'Newest first',
  finished: 'Finished jobs, latest first',
  due: 'Waiting jobs, soonest first',
  priority: 'Ready jobs, highest priority first',
};

const SORT_NAMES = { '': 'Submitted', finished: 'Finished', due: 'Due', priority: 'Priority' };

/** Each order selects its own states, and has its own pages. */
export function SortSelect({ sort }: { sort: string }) {
  const set = (chosen: string) => navigate(here({ sort: chosen, states: [], outdated: '', pageToken: '' }));
  return <Select label="Sort by" options={SORT_NAMES} value={sort} set={set} />;
}
