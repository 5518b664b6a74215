// Deliberate bugs that the tests must catch, in the parameters and dates of runs (pitfall P28).
import { edit, mutant } from '../mutant.mjs';
import { PARAMETERS, testsNamed } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const PLACES = {
  dies: [PARAMETERS],
  quiet: [testsNamed('libs/jobs', 'gets the values that were given, and the defaults', 'parameters.spec')],
};

export const PARAMETER_MUTANTS = [
  mutant({
    id: 'p28-trigger-overtaken-by-edit',
    title: 'a trigger runs with values that were checked against an earlier definition',
    quietBecause: 'no schedule is edited during a trigger',
    edits: [
      edit(jobs('features/schedules/handlers.ts'), 'revision !== undefined && revision !== schedule.revision', 'false'),
    ],
    ...PLACES,
  }),
  mutant({
    id: 'p28-later-tasks-lack-values',
    title: 'only the first array task in a message gets the values',
    quietBecause: 'attempts are assigned one at a time',
    edits: [edit('libs/rpc/src/worker/session.ts', 'it.inputs = before.inputs;', '')],
    ...PLACES,
  }),
  mutant({
    id: 'p28-text-compared-as-number',
    title: 'a condition takes the text 007 for 7',
    quietBecause: 'no text looks like a number',
    edits: [edit(jobs('features/workflows/read-parameter.ts'), "?.type === 'string'", "?.type === 'date'")],
    ...PLACES,
  }),
  mutant({
    id: 'p28-date-in-utc',
    title: 'the date of a run is that of UTC, whatever the zone of its schedule',
    quietBecause: 'both zones have the same date',
    edits: [
      edit('apps/coordinator/src/features/schedules/run-dates.ts', 'dateAt(timeMs, timeZone)', "dateAt(timeMs, 'UTC')"),
    ],
    ...PLACES,
  }),
  mutant({
    id: 'p28-older-worker-gets-parameters',
    title: 'a job with parameters goes to a worker that drops them',
    quietBecause: 'all workers are up to date',
    edits: [edit(jobs('services/parameters/run-inputs.ts'), "if (params !== undefined) features.push('params');", '')],
    ...PLACES,
  }),
];
