import { ULIMITS } from '../values/limits.js';
import { mapping, messageSchema, propertiesOf } from './messages.js';
import { AMOUNT, described, hasAnyOf, hasOneOf, oneOrListOf, ref, TEXT, TEXTS, WHOLE_NUMBER } from './values.js';
import type { Properties, Schema } from './values.js';

const { policy: limitsPolicy = {}, ...LIMITS } = propertiesOf('ExecLimits', {
  umask: described('The file mode bits to clear, in octal and in quotes, such as "027".', {
    type: 'string',
    pattern: '^[0-7]{1,4}$',
  }),
  ulimits: described('POSIX resource limits, each SOFT or SOFT:HARD, such as {nofile: 1024, core: "0:unlimited"}.', {
    type: 'object',
    propertyNames: { enum: ULIMITS },
    additionalProperties: { type: ['string', 'integer'] },
  }),
  memory: described('The memory limit, such as 512Mi or 2g. Needs cgroups.', AMOUNT),
  cpus: described('The CPU limit in processors, such as 0.5 or 2. Needs cgroups.', AMOUNT),
});

/** The keys of the mapping of `exec`. Most of them can also stand beside `script`, and some beside `jobs`. */
export const EXEC_PROPERTIES: Properties = {
  ...propertiesOf('ExecTask', {
    command: described('The program to run.', TEXT),
    script: described(
      'The text of a script. If it begins with `#!`, that line names its interpreter. Otherwise `/bin/sh -e` runs ' +
        'it, which stops at the first command that fails.',
      TEXT,
    ),
    args: described('The arguments of the program or script.', TEXTS),
    stdin: described('What the process reads on standard input.', TEXT),
    files: described(
      "Files and folders, relative to the job file, that are copied into the attempt's working directory.",
      oneOrListOf({ anyOf: [TEXT, ref('bundle')] }),
    ),
    fetch: described(
      "Large files that the agent downloads, verifies and puts into the attempt's working directory.",
      oneOrListOf(ref('remoteFile')),
    ),
    outputs: described(
      'Files and folders that the command creates, relative to its working directory. The steps that need this step ' +
        'find them in `$SYNOD_INPUTS/STEP`.',
      oneOrListOf(TEXT),
    ),
    image: described(
      'The container image to run in, such as `python:3.13-slim`. Without `exec` and `script`, its entrypoint runs. ' +
        'Steps inherit the image beside `jobs`, unless they have their own or `none`.',
      TEXT,
    ),
    mounts: described(
      "Paths of the worker's host that the container sees, such as `/srv/data:/data:ro`. The agent must allow them.",
      oneOrListOf(ref('mount')),
    ),
    podTemplate: described(
      "The operator's template for the job's Kubernetes pod. It needs `image`, and must be granted to the job's queue.",
      TEXT,
    ),
  }),
  ...LIMITS,
  limitsPolicy,
};

export const BUNDLE: Schema = {
  ...messageSchema('Bundle', {
    archive: described('A gzipped tar that holds the files, relative to the job file.', TEXT),
    paths: oneOrListOf(TEXT),
  }),
  ...hasAnyOf(['archive', 'sha256']),
};

export const REMOTE_FILE: Schema = { ...messageSchema('RemoteFile'), required: ['url', 'sha256'] };

export const MOUNT: Schema = {
  ...messageSchema('Mount'),
  type: ['string', 'object'],
  pattern: '^/[^:]*:/[^:]*(:r[ow])?$',
  required: ['source', 'target'],
};

/** Requires exactly one of the keys that say what runs. None is needed beside `image`, which has its own command. */
export function hasOneOfOrImage(keys: readonly string[]): Schema {
  return { if: { required: ['image'], not: hasAnyOf(keys) }, else: hasOneOf(keys) };
}

const EXEC: Schema = { ...mapping(EXEC_PROPERTIES), ...hasOneOfOrImage(['command', 'script']) };

const HTTP: Schema = {
  ...mapping(
    propertiesOf(
      'HttpTask',
      {
        body: described('The request body. A text is sent as it is, and anything else as JSON.', {}),
        expectStatus: described(
          'The response statuses that count as success, such as [200-299, 404]. Defaults to 200-299.',
          oneOrListOf({ type: ['string', 'integer'] }),
        ),
      },
      ['expectedStatuses'],
    ),
  ),
  required: ['url'],
};

/** The keys that say what a job does, except `script` and `jobs`. */
export const TASK_PROPERTIES: Properties = {
  exec: described('A command: a line for `sh -c`, a list of words, or a mapping.', {
    anyOf: [TEXT, { ...TEXTS, minItems: 1 }, EXEC],
  }),
  http: described('An HTTP request that a worker agent sends: a URL, or a mapping.', {
    anyOf: [{ type: 'string' }, HTTP],
  }),
  wait: described('Makes the step wait for `synod job signal`, or for the run of a `schedule`. It holds no worker.', {
    ...messageSchema('WaitTask', {
      daysBefore: described(
        'With `schedule`, waits for the run of this many days earlier, or for all days of a range such as `1-7`. At most 366.',
        { anyOf: [WHOLE_NUMBER, { type: 'string', pattern: '^[0-9]+ *- *[0-9]+$' }] },
      ),
      throughDaysBefore: described(
        'The end of a range in the form of the API. Prefer `daysBefore: 1-7`.',
        WHOLE_NUMBER,
      ),
    }),
    type: ['object', 'null'],
  }),
  ...propertiesOf('HandlerTask', {
    handler: described('The name of a function that a handler worker has registered.', TEXT),
    payload: described("The handler's input. A text is sent as it is, and anything else as JSON.", {}),
    payloadFile: described("A file that holds the handler's input, relative to the job file.", TEXT),
    payloadRef: described('A payload that is in the value store of the cluster.', {
      ...messageSchema('ValueRef', { sizeBytes: described('The size of the value in bytes.', WHOLE_NUMBER) }, [
        'expired',
      ]),
      required: ['sha256', 'sizeBytes'],
    }),
  }),
};
