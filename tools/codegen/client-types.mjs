// Generates the public API types of @synod/client, with their documentation, from the protos.
// The tables below are published API: changing an entry changes the types that users compile against.
// Types whose shape differs from their message are written by hand in libs/client/src.
import { HEADER, fallbacksOf, isEmptyUndefined, isEnum, isMessage, scalarType, wordOf } from './converters.mjs';

/**
 * Published enums, by type name. Any other enum appears inline, as a union of its values.
 *   from      the enum in the protos, if it has another name there
 *   fallback  an extra value, for an unset field or a value that only a newer cluster knows
 */
const ENUMS = {
  AccessMode: {},
  AttemptState: { fallback: 'unknown' },
  AuditSubject: {},
  Backoff: {},
  CatchUpPolicy: {},
  CleanUpState: {},
  ContainerNetwork: {},
  DayOffPolicy: {},
  DiskState: { fallback: 'unknown' },
  DstRule: {},
  DuplicatePolicy: {},
  ExecutionMode: {},
  FiringOutcome: {},
  JobGrouping: {},
  JobSort: {},
  JobState: { fallback: 'unknown' },
  LimitsPolicy: {},
  LogStreamName: { from: 'LogStream' },
  MemberRole: { fallback: 'unreachable' },
  OverlapPolicy: {},
  ParameterType: {},
  PartState: {},
  PlacementPolicy: {},
  PlacementVerdict: { fallback: 'unknown' },
  PullPolicy: {},
  SignalOutcome: { fallback: 'unknown' },
  SsoUsers: {},
  TokenRole: {},
  WebhookSkipAnswer: {},
  WebhookVerification: {},
  WorkerScheduling: { fallback: 'unknown' },
  WorkerState: { fallback: 'unknown' },
};

/**
 * Types that the client returns, by type name. Every field is present, and includes `undefined` if it can be unset.
 *   from      the message in the protos, if it has another name there
 *   optional  fields that are declared with `?`
 *   types     fields whose type doesn't follow from the schema
 *   derived   optional fields that the client computes, each with its type and its comment
 */
const RESULTS = {
  AccessReport: { from: 'GetAccessReportResponse' },
  AccessToken: { optional: ['provider', 'subject'] },
  Attempt: { optional: ['resultRef', 'outputs', 'progressValue', 'outputCleared', 'resultMasked'] },
  AuditRecord: {},
  AwaitedRun: {},
  Backlog: { optional: ['limitedBy'] },
  BackupStatus: {},
  Ballot: {},
  BulkResult: { optional: ['nextCursor'] },
  Caller: { from: 'GetCallerResponse' },
  CleanUp: { optional: ['failure', 'awaitsCalledJobs', 'heldSinceMs', 'overtook'] },
  ClusterMember: {
    from: 'Member',
    optional: [
      'clockMs',
      'clusterTimeMs',
      'degraded',
      'heapLimitBytes',
      'lostJobRecords',
      'memoryBytes',
      'valueStore',
      'secretsKeys',
      'warnings',
    ],
  },
  ClusterRelease: { from: 'ReleaseClusterResponse' },
  ClusterStatus: { from: 'GetClusterStatusResponse', optional: ['alerts', 'backlog', 'history', 'valueStore'] },
  DegradedComponent: {},
  DeleteResult: { from: 'DeleteJobResponse', optional: ['parent'] },
  BackfillPlan: {},
  PlannedRun: {},
  DependentRun: {},
  Dependents: { from: 'GetDependentsResponse', optional: ['downstreamRuns'] },
  Durations: {},
  Explanation: { from: 'ExplainJobResponse', optional: ['workers', 'choice'] },
  HealthAlert: {},
  FenceCheck: { from: 'CheckFenceResponse' },
  FiringDecision: {},
  Hindrance: { optional: ['childJob', 'awaitedJobId'] },
  HistoryStatus: {},
  Hold: {},
  Incident: {},
  Invitation: { from: 'InviteMemberResponse' },
  Job: {
    optional: [
      'removed',
      'overtakenBy',
      'replacedBy',
      'parent',
      'part',
      'item',
      'displayName',
      'skipped',
      'parts',
      'startedAtMs',
      'durationMs',
      'date',
      'signal',
      'attemptsNotKept',
      'expectedError',
      'markedSucceeded',
      'awaitedRun',
      'pollChecks',
      'pollDeadlineMs',
      'cleanUp',
      'outdated',
    ],
    types: { spec: 'JobSpec & { readonly queue: string }' },
    derived: {
      published: {
        type: 'unknown',
        comment:
          "The value that the handler has last given to `publish`, parsed from JSON. Unset if there is none, if the job's payload is secret, and in a summary.",
      },
      publishedAtMs: {
        type: 'number | undefined',
        comment: 'When the published value last changed, in Unix milliseconds.',
      },
    },
  },
  JobCounts: { from: 'CountJobsResponse', optional: ['notKept'] },
  JobEvent: {
    from: 'Event',
    optional: ['parent', 'part', 'job', 'waitsUntilMs', 'prefetched', 'published'],
    types: { published: 'unknown' },
  },
  JobLines: {
    from: 'GetJobLinesResponse',
    optional: ['fromCursor', 'toCursor'],
    types: { stdout: 'LogSpan', stderr: 'LogSpan' },
  },
  JobStats: { from: 'GetStatsResponse', optional: ['notKept'] },
  InnerSignal: { optional: ['signalName'] },
  KeyMove: {},
  KeyPlacement: { from: 'ShowPlacementResponse' },
  LeadershipTransfer: { from: 'TransferLeadershipResponse' },
  LogChunk: { from: 'GetJobLogsResponse', optional: ['part', 'cursor', 'truncatedReason'] },
  LogLine: { optional: ['part', 'attempt'] },
  LogSpan: {},
  LogTime: {},
  MailboxMessage: { optional: ['dataRef'] },
  MemberRemoval: { from: 'RemoveMemberResponse' },
  NewToken: { from: 'CreateTokenResponse' },
  NotKept: {},
  NotificationChange: { from: 'SetNotificationResponse' },
  Output: {},
  Parts: { optional: ['innerSignals', 'pendingReason', 'allowedFailures', 'turn', 'warning'] },
  PlacementSimulation: { from: 'SimulatePlacementResponse' },
  Limit: { types: { settings: 'LimitSettings' } },
  PlannedJob: {},
  PreferredWorker: {},
  Queue: { types: { settings: 'QueueSettings' } },
  QueueKey: { types: { limits: 'KeyLimits' } },
  RefusedCaller: {},
  RefusedDelivery: {},
  Secret: {},
  SecretChange: { from: 'SetSecretResponse' },
  SecretDeletion: { from: 'DeleteSecretResponse' },
  SecretsRekeying: { from: 'RekeySecretsResponse' },
  SendResult: { from: 'SendMessageResponse' },
  Signal: {},
  SignalResult: { from: 'SignalJobResponse', optional: ['warning'] },
  SnapshotProgress: {},
  StatsPoint: {},
  StoppedHandler: {},
  RetryResult: { from: 'RetryJobResponse', optional: ['correction', 'plan', 'journal', 'abandonedBy'] },
  JournalRetry: { optional: ['returnedMessages', 'resumesCleanUp', 'payloadNotice', 'resumedCalls'] },
  RetryPlan: {},
  Outdated: {},
  OutdatedStep: {},
  ScheduleDay: {},
  ScheduleDays: { from: 'ListScheduleDaysResponse' },
  ScheduleTime: { optional: ['outdated'] },
  TimeReset: { from: 'ResetTimeResponse' },
  UncountedRun: {},
  WorkflowCorrection: {},
  StepStatus: {
    optional: [
      'always',
      'allowedFailures',
      'awaitedSignal',
      'awaitedSignalName',
      'awaitedRun',
      'signal',
      'markedSucceeded',
      'description',
    ],
  },
  NewSession: {},
  PendingSignIn: { from: 'BeginSignInResponse' },
  SessionsRevocation: { from: 'RevokeSessionsResponse' },
  SignInOutcome: { from: 'FinishSignInResponse', optional: ['problem'] },
  SignInProvider: {},
  SsoChange: { from: 'SetSsoResponse' },
  StoreStatus: {},
  TestedReceiver: {},
  UnsentMessage: {},
  UnverifiedDeliveries: {},
  ValueStoreStatus: {},
  WebhookRefusals: {},
  Worker: {
    optional: ['resources', 'heldResources', 'heldSinceMs', 'heldForJobId', 'podTemplates'],
    types: { resources: 'Resources', heldResources: 'Resources' },
  },
  WorkerChoice: {},
  WorkerEffect: {},
  WorkerLoad: { optional: ['templateProblems'] },
  WorkerSearch: {},
};

/** The fields that are declared with `?` in messages that appear inline, by the message's name. */
const OPTIONAL_INLINE = {
  Journal: ['published', 'patches'],
  JournalEntry: ['calls', 'signals', 'winner'],
};

/**
 * Types that users pass to the client, by type name. Fields are optional by default. `from` and `types` are as in RESULTS.
 *   required        fields that users must set
 *   omit            fields that are not part of the type
 *   allowUndefined  optional fields also accept an explicit `undefined`
 */
const INPUTS = {
  ArraySpec: {},
  AuditFilter: { from: 'ListAuditRequest', allowUndefined: true },
  Bundle: { required: ['sha256'] },
  CalendarQuery: { from: 'GetCalendarRequest', omit: ['pageToken'], allowUndefined: true },
  DaysQuery: { from: 'ListScheduleDaysRequest', omit: ['scheduleId'], allowUndefined: true },
  DependentsQuery: { from: 'GetDependentsRequest', omit: ['scheduleId'], allowUndefined: true },
  ExecLimits: {},
  ExecTaskSpec: { from: 'ExecTask', required: ['command'] },
  HttpTaskSpec: { from: 'HttpTask', required: ['url'] },
  JobFilter: { from: 'ListJobsRequest', omit: ['pageToken'] },
  JobOptions: {
    from: 'JobSpec',
    omit: ['exec', 'handler', 'http', 'workflow', 'wait', 'limitKeyInherited'],
    types: { array: 'ArraySpec | number', resources: 'Resources', paramValues: 'ParameterValues' },
  },
  KeepPolicy: {},
  KeepRule: {},
  KeyLimits: { allowUndefined: true },
  LimitSettings: { required: ['queues'], allowUndefined: true },
  LinesQuery: { from: 'GetJobLinesRequest', omit: ['jobId'], allowUndefined: true },
  Mount: { required: ['source', 'target'] },
  Parameter: { required: ['name'], types: { default: 'ParameterValue', enum: 'readonly ParameterValue[]' } },
  PlacementOptions: {},
  PollPolicy: {},
  RemoteFile: { required: ['url', 'sha256'] },
  QueueSettings: {
    types: {
      rate: 'RateLimit | undefined',
      weight: 'number | undefined',
      ratePerKey: 'RateLimit | undefined',
      defaultRate: 'RateLimit | undefined',
      maxPriority: 'number | undefined',
      keepSucceededMs: 'number | undefined',
      keepFailedMs: 'number | undefined',
      keepSucceededJobs: 'number | undefined',
      keepFailedJobs: 'number | undefined',
      placement: 'PlacementPolicy | undefined',
      placementOptions: 'PlacementOptions | undefined',
    },
  },
  RateLimit: { required: ['tokens', 'perMs'] },
  RetryPolicy: {},
  ShowPlacementQuery: { from: 'ShowPlacementRequest', required: ['key'] },
  SimulatePlacementQuery: { from: 'SimulatePlacementRequest' },
  SsoProvider: { required: ['name', 'issuer', 'audience', 'rules'] },
  SsoRule: { required: ['claims', 'role'] },
  StatsQuery: { from: 'GetStatsRequest', allowUndefined: true },
  StatusRange: { required: ['from', 'to'] },
  StepSpec: { from: 'Step', required: ['name', 'job'], types: { needs: 'Readonly<Record<string, NeededEnd>>' } },
  TokenRequest: { from: 'CreateTokenRequest', required: ['role'], allowUndefined: true },
  Ulimit: { required: ['name', 'soft', 'hard'] },
  ValueRef: { required: ['sha256', 'sizeBytes'] },
  WebhookSpec: { required: ['verify'] },
  WaitTaskSpec: { from: 'WaitTask' },
  WorkflowTaskSpec: { from: 'WorkflowTask', required: ['steps'] },
};

/**
 * Extra documentation for the client library's generated types, keyed by type name or `Type.field`. Each text is
 * appended to the comment that comes from the .proto file.
 */
const NOTES = {
  'Attempt.result': 'Decode it with {@link readJsonResult} or {@link readHttpResult}.',
  HttpTaskSpec: 'Decode the result with {@link readHttpResult}.',
  'JobEvent.published': 'The client parses that text.',
  'JobOptions.array': 'A number is short for `{ size }`.',
  'JobOptions.placementKey': 'Setting a key makes `placement` default to `consistentHash`.',
  LogChunk: 'The chunks of one stream of one attempt arrive in order and never overlap.',
  WorkflowTaskSpec: 'Use {@link workflow} to build a workflow with typed results.',
};

/**
 * The protobuf messages for which no client type is generated, because the client library has a hand-written type with
 * the same name.
 */
const HAND_WRITTEN = new Set(['JobSpec', 'ScheduleSpec']);

/** The hand-written types in `spec-types.ts`. */
const SPEC_TYPES = ['HandlerTaskSpec', 'NeededEnd', 'ParameterValue', 'ParameterValues', 'Resources'];

/** `JobSpec` and the types of its options refer to each other, so they must be declared in one file. */
const JOB_SPEC = `/**
 * Describes a job: its options, and exactly one of the tasks \`exec\`, \`http\`, \`handler\` and \`workflow\`. The job of a
 * workflow step may have the task \`wait\` instead.
 */
export type JobSpec = JobOptions & (Only<'exec'> | Only<'handler'> | Only<'http'> | Only<'workflow'> | Only<'wait'>);

interface Tasks {
  readonly exec: ExecTaskSpec;
  readonly handler: HandlerTaskSpec;
  readonly http: HttpTaskSpec;
  readonly workflow: WorkflowTaskSpec;
  readonly wait: WaitTaskSpec;
}

type Only<Kind extends keyof Tasks> = Pick<Tasks, Kind> & {
  readonly [Other in Exclude<keyof Tasks, Kind>]?: undefined;
};
`;

/** Maps the name of a message or enum in the protos to the name of its type in the client library. */
const PUBLISHED_NAMES = new Map(
  Object.entries({ ...ENUMS, ...RESULTS, ...INPUTS }).map(([name, { from = name }]) => [from, name]),
);

/**
 * Returns the unformatted source code of the client library's type modules, by file name. `api-types.ts` exports all
 * types. The inputs have their own file, because the hand-written `ScheduleSpec` needs them, and a result needs it.
 * `root` is the parsed protobuf schema, and must include the comments of the .proto files.
 */
export function clientTypesModules(root) {
  const declare = (table, declaration) =>
    Object.entries(table).map(([name, entry]) =>
      declaration(name, root.lookup(`synod.v1.${entry.from ?? name}`), entry),
    );
  const inputs = [...declare(ENUMS, enumDeclaration), ...declare(INPUTS, inputDeclaration), JOB_SPEC].join('\n');
  const results = declare(RESULTS, resultDeclaration).join('\n');
  const inputNames = [...Object.keys(ENUMS), ...Object.keys(INPUTS)];
  return {
    'input-types.ts': [HEADER + importFor(inputs, SPEC_TYPES, '../specs/spec-types.js'), inputs].join('\n'),
    'api-types.ts': [
      HEADER +
        importFor(results, ['ScheduleSpec'], '../schedules/schedule-spec.js') +
        importFor(results, SPEC_TYPES, '../specs/spec-types.js') +
        importFor(results, [...inputNames, 'JobSpec'], './input-types.js'),
      `export type { ${inputNames.join(', ')} } from './input-types.js';\n`,
      results,
    ].join('\n'),
  };
}

/** Returns an import of those of the names that the source code uses outside its comments. */
function importFor(source, names, path) {
  const words = new Set(source.replace(/\/\*\*[^]*?\*\//g, '').match(/\w+/g));
  return `import type { ${names.filter((name) => words.has(name)).join(', ')} } from '${path}';\n`;
}

function enumDeclaration(name, type, { fallback }) {
  const meanings = valuesOf(type)
    .filter((value) => type.comments[value])
    .map((value) => `- \`${wordOf(type.name, value)}\`: ${documentationOf(type, type.comments[value])}`);
  if (fallback !== undefined) {
    const [unspecified] = Object.keys(type.values);
    meanings.push(`- \`${fallback}\`: ${type.comments[unspecified] ?? 'A value that only a newer cluster knows.'}`);
  }
  const words = fallback === undefined ? wordsOf(type) : [...wordsOf(type), fallback];
  return `${docComment([documentationOf(type), ...meanings], '')}export type ${name} = ${union(words)};\n`;
}

function resultDeclaration(name, message, { optional = [], types = {}, derived = {} }) {
  const properties = message.fieldsArray.map((field) =>
    property(name, field, optional.includes(field.name), types[field.name] ?? resultType(field)),
  );
  for (const [field, { type, comment }] of Object.entries(derived)) {
    properties.push(`${docComment([comment], '  ')}  readonly ${field}?: ${type};\n`);
  }
  return interfaceDeclaration(name, message, properties);
}

function inputDeclaration(name, message, { required = [], omit = [], types = {}, allowUndefined = false }) {
  const fields = message.fieldsArray.filter((field) => !omit.includes(field.name));
  const properties = fields.map((field) => {
    const isOptional = !required.includes(field.name);
    const type = types[field.name] ?? fieldType(field);
    return property(name, field, isOptional, isOptional && allowUndefined ? `${type} | undefined` : type);
  });
  return interfaceDeclaration(name, message, properties);
}

function interfaceDeclaration(name, message, properties) {
  const comment = docComment([documentationOf(message), NOTES[name]], '');
  return `${comment}export interface ${name} {\n${properties.join('')}}\n`;
}

function property(owner, field, isOptional, type) {
  let text = documentationOf(field);
  if (isEmptyUndefined(field)) text = text.replace(/\bEmpty\b/, 'Unset');
  const comment = docComment([text, NOTES[`${owner}.${field.name}`]], '  ');
  return `${comment}  readonly ${field.name}${isOptional ? '?' : ''}: ${type};\n`;
}

/**
 * The type of a field that the client returns. It includes the values that stand for an unset field or an unknown enum
 * value.
 */
function resultType(field) {
  const type = fieldType(field);
  if (field.repeated || field.map) return type;
  if (isEnum(field)) {
    const known = wordsOf(field.resolvedType);
    const fallback = ENUMS[PUBLISHED_NAMES.get(field.resolvedType.name)]?.fallback;
    if (fallback !== undefined) known.push(fallback);
    const extras = fallbacksOf(field).filter((word) => !known.includes(word));
    return extras.length === 0 ? type : `${type} | ${union(extras)}`;
  }
  const canBeUnset = isMessage(field) || field.partOf != null || isEmptyUndefined(field);
  return canBeUnset ? `${type} | undefined` : type;
}

function fieldType(field) {
  const item = itemType(field);
  if (field.map) return `Readonly<Record<string, ${item}>>`;
  return field.repeated ? `readonly (${item})[]` : item;
}

/** The type of a single value of the field. Enums and messages without a published name are written inline. */
function itemType(field) {
  const type = field.resolvedType;
  if (!type) return scalarType(field);
  if (HAND_WRITTEN.has(type.name)) return type.name;
  if (PUBLISHED_NAMES.has(type.name)) return PUBLISHED_NAMES.get(type.name);
  if (isEnum(field)) return union(wordsOf(type));
  const optional = OPTIONAL_INLINE[type.name] ?? [];
  const properties = type.fieldsArray.map((inner) =>
    property(type.name, inner, optional.includes(inner.name), resultType(inner)),
  );
  return `{\n${properties.join('')}}`;
}

/** The values of an enum, without the first, which stands for "unspecified". */
const valuesOf = (type) => Object.keys(type.values).slice(1);
const wordsOf = (type) => valuesOf(type).map((value) => wordOf(type.name, value));
const union = (words) => words.map((word) => (word === undefined ? 'undefined' : `'${word}'`)).join(' | ');

/**
 * Converts the names in a proto comment to the client's spelling: `max_running` becomes `maxRunning`, and `BUFFER_ONE`
 * becomes `bufferOne`.
 */
function documentationOf(item, comment = item.comment) {
  const enums = item.root.lookup('synod.v1').nestedArray.filter((type) => type.values !== undefined);
  const words = new Set(enums.flatMap(wordsOf));
  return (comment ?? '').replace(/\s+/g, ' ').replace(/`?\b([a-z]+(?:_[a-z]+)+|[A-Z][A-Z_]+)\b`?/g, (match, name) => {
    const word = name.toLowerCase().replace(/_(\w)/g, (_, letter) => letter.toUpperCase());
    const isFieldName = name === name.toLowerCase();
    return isFieldName || words.has(word) ? `\`${word}\`` : match;
  });
}

/** A JSDoc comment in which each paragraph starts on a new line. The formatter doesn't wrap comments, so this function does. */
function docComment(paragraphs, indent) {
  const lines = paragraphs.filter(Boolean).flatMap((text) => text.match(/\S.{0,108}(?= |$)/g));
  if (lines.length === 0) return '';
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}\n`).join('')}${indent} */\n`;
}
