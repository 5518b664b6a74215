// Deliberate bugs (mutants) in the budget for the cluster's unfinished jobs.
import { edit, mutant } from '../mutant.mjs';
import { testsNamed, tests } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;

const BUDGET = {
  quietBecause: 'the budget is not reached',
  dies: [tests('libs/jobs', 'backlog/backlog.full.spec')],
  quiet: [testsNamed('libs/jobs', 'has room for ten million', 'backlog/backlog.full.spec')],
};

export const BACKLOG_BUDGET_MUTANTS = [
  mutant({
    id: 'p22-budget-ignores-staged',
    title: 'only the first slice of a large submission has to fit the budget',
    edits: [edit(jobs('features/jobs/submit-jobs.ts'), ' + stagedBytes', '')],
    ...BUDGET,
  }),
  mutant({
    id: 'p22-budget-ignores-replacement',
    title: 'a replacement may enlarge a unique job beyond the budget',
    edits: [edit(jobs('features/backlog/limits.ts'), ' && !replacesPending(spec)', '')],
    ...BUDGET,
  }),
  mutant({
    id: 'p22-budget-stalls-arrays',
    title: 'an array in a full cluster creates no task, and never finishes',
    edits: [
      edit(jobs('features/workflows/create-children.ts'), 'counts.ready > 0 && throttlesArrays', 'throttlesArrays'),
    ],
    ...BUDGET,
  }),
];
