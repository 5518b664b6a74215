import type { RunInputs } from '@synod/jobs';

/** The values of a run's parameters, by name. */
export type Values = Readonly<Record<string, string>>;

/** Values that rounding, trimming or a shell would alter. The two ids are equal as JavaScript numbers. */
export const SAMPLE_VALUES = {
  region: ['eu', 'us', 'ap'],
  id: ['1234567890123456789', '1234567890123456790', '007'],
  code: ['007', '7', `it's "$(quoted)"\n`, ' 8'],
  dryRun: ['true', 'false'],
  files: ['["a", "b", "c"]', '["a"]', '[]'],
} as const;

/** The conditions that simulated workflows use, each with an evaluation that shares no code with the state machine. */
export const CONDITIONS: Readonly<Record<string, (values: Values) => boolean>> = {
  'params.region == eu': ({ region }) => region === 'eu',
  'params.id == 1234567890123456789': ({ id = '' }) => BigInt(id) === 1234567890123456789n,
  'params.id > 1234567890123456789': ({ id = '' }) => BigInt(id) > 1234567890123456789n,
  'params.id == 7': ({ id = '' }) => BigInt(id) === 7n,
  'params.code == 7': ({ code }) => code === '7',
  'params.code != 007 and not params.dryRun == true': ({ code, dryRun }) => code !== '007' && dryRun !== 'true',
};

/** The `forEach` of simulated workflows that loop over a parameter. */
export const FILES_PATH = 'params.files';

/** The variable in which each parameter must arrive. */
export const VARIABLES: Readonly<Record<string, string>> = {
  region: 'SYNOD_PARAM_REGION',
  id: 'SYNOD_PARAM_ID',
  code: 'SYNOD_PARAM_CODE',
  dryRun: 'SYNOD_PARAM_DRY_RUN',
  files: 'SYNOD_PARAM_FILES',
};

/** Time zones by their offset from UTC in hours. They are 25 hours apart, so they never have the same date. */
export const ZONES: Readonly<Record<string, number>> = { '+14:00': 14, '-11:00': -11 };

/** The simulated worker that doesn't announce support for parameters, like an agent of the first 0.2 release. */
export const OLDER_WORKER = 'w2';

export function valuesOf(inputs: RunInputs | undefined): Values {
  return Object.fromEntries(inputs?.params?.map(({ name, value }) => [name, value]) ?? []);
}
