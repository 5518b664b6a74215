import { ENVIRONMENT_KEYS } from '../read/environment.js';
import { WHOLE_KEYS } from '../read/job-file.js';
import { WORKFLOW_KEYS } from '../read/job-keys.js';
import { JOB, JOB_PROPERTIES, JOBS, PARAMS, SCHEMA_KEY, STEP } from './jobs.js';
import { mapping, pick, withExtensionKeys } from './messages.js';
import { SECTIONS } from './sections.js';
import { BUNDLE, MOUNT, REMOTE_FILE } from './tasks.js';
import { described, DURATION, hasAnyOf, ref, TEXT } from './values.js';
import type { Properties, Schema } from './values.js';

const SECTION_PROPERTIES: Properties = {
  ...SECTIONS,
  jobs: described('Jobs to submit. They form a workflow if they have names or `needs`.', {
    if: { not: { type: 'null' } },
    then: ref('jobs'),
  }),
};

/** The other keys of a document that has sections. */
const BESIDE_SECTIONS: Properties = {
  $schema: SCHEMA_KEY,
  idempotencyKey: described('Submitting the file again with the same key starts no new jobs.', TEXT),
  idempotencyKeyLifetime: described('How long `idempotencyKey` is remembered. Defaults to 24h.', DURATION),
  ...pick(JOB_PROPERTIES, ['params', ...ENVIRONMENT_KEYS, ...WORKFLOW_KEYS]),
};

/** A job, or a schedule as `synod schedule show` prints it. People don't write the latter, so it isn't described. */
const ENTRY: Schema = {
  if: { type: 'object', required: ['scheduleId', 'spec'] },
  else: ref('step'),
};

/**
 * The JSON Schema of one document of a job file. It checks keys and types. Ranges and the relations between values are
 * left to `synod validate`.
 */
export const JOB_FILE_SCHEMA: Schema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'Synod job file',
  description: 'Jobs, workflows, schedules, queues, named limits, notifications and working days for Synod.',
  type: ['object', 'array', 'null'],
  // The sections are outside the condition, so that an editor suggests them in an empty file.
  properties: SECTION_PROPERTIES,
  items: ENTRY,
  if: hasAnyOf(WHOLE_KEYS),
  then: withExtensionKeys({
    ...mapping(BESIDE_SECTIONS),
    patternProperties: { [`^(${Object.keys(SECTION_PROPERTIES).join('|')})$`]: {} },
  }),
  else: { if: { type: 'object' }, then: ENTRY },
  definitions: {
    step: STEP,
    job: JOB,
    jobs: JOBS,
    params: PARAMS,
    bundle: BUNDLE,
    remoteFile: REMOTE_FILE,
    mount: MOUNT,
  },
};
