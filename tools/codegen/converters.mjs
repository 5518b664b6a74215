// Generates the converters between wire messages and their user-facing form, in which enums are camelCase words, 64-bit
// integers are numbers, and unset fields are undefined. Each message gets its own code, because a generic loop over the
// fields is twenty times slower.
import protobuf from 'protobufjs';

/**
 * The protobuf messages for which a decoding function is generated. Messages nested in these are included
 * automatically.
 */
const READ =
  `CountJobsResponse GetStatsResponse GetJobLinesResponse CalendarRow Notification PlanJobsResponse RetryJobResponse
  Job Event ExplainJobResponse CheckFenceResponse GetJobLogsResponse Queue QueueKey Schedule TriggerScheduleResponse Worker RecordedOutcome
  GetClusterStatusResponse TransferLeadershipResponse InviteMemberResponse RemoveMemberResponse ReleaseClusterResponse ResetTimeResponse ShowPlacementResponse SimulatePlacementResponse
  GetDependentsResponse ListScheduleDaysResponse BackfillPlan GetCallerResponse GetAccessReportResponse SignalJobResponse SendMessageResponse AuditRecord PlanDefinitionsResponse
  SsoProvider SignInProvider BeginSignInResponse FinishSignInResponse RevokeSessionsResponse Limit`.split(/\s+/);

/**
 * The protobuf messages for which an encoding function is generated. Messages nested in these are included
 * automatically.
 */
const WRITTEN = `JobFilter CountJobsRequest GetJobLinesRequest
  JobSpec ListJobsRequest ShowPlacementRequest SimulatePlacementRequest SetWorkerSchedulingRequest SetScheduleRequest
  TriggerScheduleRequest BackfillScheduleRequest PreviewScheduleRequest SetQueueRequest Job AttemptReport Worker Queue Schedule Node
  CreateTokenRequest ListAuditRequest SetAccessRequest AccessToken SetSsoRequest QueueKey SetQueueKeyRequest
  Limit SetLimitRequest SetLimitKeyRequest`.split(/\s+/);

/**
 * Lists the messages whose unset fields are left out of the decoded object, which suits messages that users also write
 * themselves. The fields named here are always included. A message that isn't listed is decoded with all its fields.
 */
const ALWAYS_PRESENT = {
  JobSpec: ['queue'],
  ExecTask: ['command', 'args'],
  ExecLimits: [],
  Mount: ['source', 'target'],
  ValueRef: ['sha256', 'sizeBytes'],
  RemoteFile: ['url', 'sha256'],
  WorkflowTask: ['steps'],
  Step: ['name', 'job'],
  ArraySpec: [],
  WaitTask: [],
  HandlerTask: ['handler', 'payload'],
  HttpTask: ['url', 'method'],
  RetryPolicy: ['maxAttempts', 'maxMs', 'notRetriedExitCodes', 'notRetriedErrors'],
  Parameter: ['name'],
  PlacementOptions: [],
  PollPolicy: [],
  KeepPolicy: [],
  KeyLimits: [],
  KeepRule: [],
  LimitSettings: ['queues', 'maxRunning', 'maxRunningPerKey'],
  SsoProvider: ['name', 'issuer', 'audience', 'rules'],
  SsoRule: ['claims', 'role'],
  QueueSettings: ['maxRunning', 'maxRunningPerKey', 'lostAfterMs'],
  WebhookSpec: ['verify'],
  ScheduleSpec: ['timing', 'job', 'overlap', 'catchUp'],
};

/**
 * For each listed field, the value to give it when it is unset in a received message. Other unset fields become 0, an
 * empty string or, for an enum, `unknown`. One special case applies to the messages in `ALWAYS_PRESENT`: an optional
 * enum field that has the value listed here is left out of the decoded object.
 */
const UNSET = {
  'AwaitedRun.jobState': undefined,
  'CalledJob.state': undefined,
  'RecordedOutcome.finalState': undefined,
  'Event.jobState': undefined,
  'Event.attemptState': undefined,
  'ExecLimits.policy': 'require',
  'FiringDecision.jobId': undefined,
  'HttpTask.method': 'GET',
  'KeyMove.from': undefined,
  'KeyMove.to': undefined,
  'PastTime.jobState': undefined,
  'ScheduleTime.jobId': undefined,
  'ShowPlacementResponse.chosen': undefined,
  'ShowPlacementResponse.owner': undefined,
  'TriggerScheduleResponse.jobId': undefined,
  'Worker.scheduling': 'active',
};

/**
 * For each listed enum field, the value to give it when the received value is unset or unrecognized. Other enum fields
 * become `unknown`.
 */
const UNKNOWN = {
  'CronTiming.dst': 'cron',
  'FiringDecision.origin': 'timer',
  'FiringDecision.outcome': 'skipped',
  'GetJobLogsResponse.stream': 'stdout',
  'Job.waitReason': undefined,
  'LogLine.stream': 'stdout',
  'Member.role': 'unreachable',
  'ScheduleSpec.catchUp': 'latest',
  'ScheduleSpec.overlap': 'skip',
  'TransferLeadershipResponse.outcome': 'transferred',
  'TriggerScheduleResponse.outcome': 'skipped',
  'WebhookSpec.verify': 'token',
};

const INT64 = new Set(['int64', 'uint64', 'sint64', 'fixed64', 'sfixed64']);
const SCALARS = { string: 'string', bool: 'boolean', bytes: 'Uint8Array' };

/**
 * True if the protobuf field holds a fencing token. Such a token uses all 64 bits, too many for a JavaScript number, so
 * it is kept as a decimal string.
 */
const isToken = ({ name, type }) => type === 'uint64' && /Token$/.test(name);

const snakeCase = (name) => name.replace(/(?<=[a-z0-9])(?=[A-Z])/g, '_').toUpperCase();

/** Converts an enum value to the word that users and the state machine use: `ATTEMPT_STATE_TIMED_OUT` is `timedOut`. */
export const wordOf = (enumName, value) =>
  value
    .slice(snakeCase(enumName).length + 1)
    .toLowerCase()
    .replace(/_([a-z0-9])/g, (_, letter) => letter.toUpperCase());

export const HEADER = '// Generated by `npm run codegen` from proto/. Do not edit.\n';
const itemsOf = (root, kind) => root.lookup('synod.v1').nestedArray.filter((item) => item instanceof kind);

/**
 * Generates the type exports for all messages and enums: `WireM` is the received form, and `WireMInput` the form to
 * send.
 */
export function typesModule(root, folders) {
  const lines = folders.flatMap(([namespace, folder]) =>
    root
      .lookup(namespace)
      .nestedArray.map((item) =>
        item instanceof protobuf.Service
          ? `export type { ${item.name}Client, ${item.name}Definition } from './${folder}/${item.name}.js';`
          : `export type { ${item.name} as Wire${item.name}Input, ${item.name}__Output as Wire${item.name} } from './${folder}/${item.name}.js';`,
      ),
  );
  return `${HEADER}\n${lines.join('\n')}\n`;
}

/**
 * Generates the source of a module with two kinds of constants. For each protobuf enum, a table maps the user-facing
 * names (`timedOut`) to the protobuf names. A set lists the fields that hold fencing tokens.
 */
export function wordsModule(root) {
  const tables = itemsOf(root, protobuf.Enum).map(({ name, values }) => {
    const words = Object.keys(values).slice(1);
    return `  ${name}: {\n${words.map((value) => `    ${wordOf(name, value)}: '${value}',\n`).join('')}  },\n`;
  });
  const tokens = itemsOf(root, protobuf.Type).flatMap((type) =>
    type.fieldsArray.filter(isToken).map((field) => `'${type.name}.${field.name}'`),
  );
  return `${HEADER}
/** For each enum, maps the user-facing words to the wire names. The unspecified value has no word. */
export const ENUM_NAMES = {
${tables.join('')}} as const;

/** The fields that use all 64 bits, which a JavaScript number can't hold. They are always decimal strings. */
export const TOKEN_FIELDS: ReadonlySet<string> = new Set([
${tokens.map((token) => `  ${token},\n`).join('')}]);
`;
}

/** Returns the named messages and all messages nested in them. */
function closure(root, names) {
  const found = new Set();
  const add = (type) => {
    if (!(type instanceof protobuf.Type) || found.has(type)) return;
    found.add(type);
    for (const field of type.fieldsArray) add(field.resolvedType);
  };
  for (const name of names) add(root.lookupType(`synod.v1.${name}`));
  return [...found];
}

/**
 * Generates the source of the module that converts protobuf messages. Each message `M` listed in `READ` gets a type
 * `ReadM` and a function `readM`. Each message listed in `WRITTEN` gets a type `GivenM` and a function `writeM`.
 */
export function convertersModule(root) {
  const read = closure(root, READ);
  const written = closure(root, WRITTEN);
  const enums = new Set(read.flatMap((type) => type.fieldsArray.filter(isEnum).map((field) => field.resolvedType)));
  const names = [...read.map(({ name }) => `Wire${name}`), ...written.map(({ name }) => `Wire${name}Input`)].sort();
  return `${HEADER}
import type {
${names.map((name) => `  ${name},\n`).join('')}} from './types.js';
import { ENUM_NAMES } from './words.js';

type Word<Enum extends keyof typeof ENUM_NAMES> = keyof (typeof ENUM_NAMES)[Enum];
type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

/** Inverts an enum's table, to look up words by wire name. Values from a newer version are not found. */
function wordsByName<Name extends string>(names: Readonly<Record<Name, string>>): Readonly<Record<string, Name>> {
  return Object.fromEntries(Object.entries(names).map(([word, name]) => [name as string, word as Name]));
}
${[...enums].map(({ name }) => `const ${snakeCase(name)} = /* @__PURE__ */ wordsByName(ENUM_NAMES.${name});\n`).join('')}
/** Accepts bytes or base64 text. An empty value is treated as unset. */
function bytes(given: Uint8Array | string | undefined): Uint8Array | undefined {
  if (given === undefined || given.length === 0) return undefined;
  return typeof given === 'string' ? Buffer.from(given, 'base64') : given;
}

function numbers(map: Readonly<Record<string, string>>): Readonly<Record<string, number>> {
  return Object.fromEntries(Object.entries(map).map(([name, value]) => [name, Number(value)]));
}

function isFilled(map: object): boolean {
  return Object.keys(map).length > 0;
}
${read.map(readerOf).join('')}${written.map(writerOf).join('')}`;
}

export function scalarType(field) {
  if (INT64.has(field.type)) return isToken(field) ? 'string' : 'number';
  return SCALARS[field.type] ?? 'number';
}

const listed = (field, type) =>
  field.map ? `Readonly<Record<string, ${type}>>` : field.repeated ? `readonly (${type})[]` : type;
export const isEnum = ({ resolvedType }) => resolvedType instanceof protobuf.Enum;
export const isMessage = ({ resolvedType }) => resolvedType instanceof protobuf.Type;
const literal = (value) => (value === undefined ? 'undefined' : `'${value}'`);
const pathOf = (field) => `${field.parent.name}.${field.name}`;

/** Whether an empty value of this field, such as 0 or an empty string, is read as `undefined`. */
export const isEmptyUndefined = (field) => pathOf(field) in UNSET && UNSET[pathOf(field)] === undefined;

/**
 * Returns the fallback values that the generated code gives this enum field when its protobuf value is unknown or
 * unset.
 */
export function fallbacksOf(field) {
  const path = pathOf(field);
  const fallbacks = new Set([path in UNKNOWN ? UNKNOWN[path] : 'unknown']);
  if (path in UNSET) fallbacks.add(UNSET[path]);
  return [...fallbacks];
}

function readerOf(type) {
  const always = ALWAYS_PRESENT[type.name];
  const fields = type.fieldsArray.map((field) => ({ field, isPresent: always?.includes(field.name) ?? true }));
  const properties = fields.map(
    ({ field, isPresent }) => `  readonly ${field.name}${isPresent ? '' : '?'}: ${readType(field, isPresent)};\n`,
  );
  const head = `
export interface Read${type.name} {
${properties.join('')}}

export function read${type.name}(wire: Wire${type.name}): Read${type.name} {
`;
  const literals = fields.filter(({ isPresent }) => isPresent).map(({ field }) => `${field.name}: ${readValue(field)}`);
  if (always === undefined) return `${head}  return {\n${literals.map((line) => `    ${line},\n`).join('')}  };\n}\n`;
  const rest = fields.filter(({ isPresent }) => !isPresent).map(({ field }) => `  ${readIfSet(field)}\n`);
  return `${head}  const read: Writable<Read${type.name}> = { ${literals.join(', ')} };\n${rest.join('')}  return read;\n}\n`;
}

function readType(field, isPresent) {
  if (isMessage(field)) {
    const name = listed(field, `Read${field.resolvedType.name}`);
    return isPresent && !field.repeated && !field.map ? `${name} | undefined` : name;
  }
  if (!isEnum(field)) {
    const canBeUnset = isPresent && (field.partOf != null || isEmptyUndefined(field));
    return `${listed(field, scalarType(field))}${canBeUnset ? ' | undefined' : ''}`;
  }
  const word = `Word<'${field.resolvedType.name}'>`;
  if (!isPresent) return word;
  return listed(field, [word, ...fallbacksOf(field).map(literal)].join(' | '));
}

/** Generates the expression that reads a field which is always present. */
function readValue(field) {
  const value = `wire.${field.name}`;
  const path = pathOf(field);
  if (isMessage(field)) {
    const reader = `read${field.resolvedType.name}`;
    return field.repeated ? `${value}.map(${reader})` : `${value} ? ${reader}(${value}) : undefined`;
  }
  if (isEnum(field)) return readWord(field, value);
  if (INT64.has(field.type) && !isToken(field)) {
    if (field.map) return `numbers(${value})`;
    if (field.repeated) return `${value}.map(Number)`;
    return field.partOf == null ? `Number(${value})` : `${value} === undefined ? undefined : Number(${value})`;
  }
  return path in UNSET ? `${value} || ${literal(UNSET[path])}` : value;
}

function readWord(field, value) {
  const path = pathOf(field);
  const unknown = literal(path in UNKNOWN ? UNKNOWN[path] : 'unknown');
  const table = snakeCase(field.resolvedType.name);
  if (field.repeated) return `${value}.map((value) => ${table}[value] ?? ${unknown})`;
  const known = unknown === 'undefined' ? `${table}[${value}]` : `${table}[${value}] ?? ${unknown}`;
  const unspecified = Object.keys(field.resolvedType.values)[0];
  return path in UNSET ? `${value} === '${unspecified}' ? ${literal(UNSET[path])} : (${known})` : known;
}

/** Generates the statement that copies a field only if it is set. */
function readIfSet(field) {
  const { name } = field;
  const value = `wire.${name}`;
  if (isMessage(field) && !field.repeated)
    return `if (${value}) read.${name} = ${readValue(field).split(' ? ')[1].split(' : ')[0]};`;
  if (isEnum(field)) {
    const others = pathOf(field) in UNSET ? [undefined, UNSET[pathOf(field)]] : [undefined];
    // A keyword can name a property, but not a variable.
    const variable = name === 'for' ? 'forWord' : name;
    const isSet = others.map((word) => `${variable} !== ${literal(word)}`).join(' && ');
    return `const ${variable} = ${snakeCase(field.resolvedType.name)}[${value}];\n  if (${isSet}) read.${name} = ${variable};`;
  }
  const given = INT64.has(field.type) ? `Number(${value})` : readValue(field);
  if (field.partOf != null) return `if (${value} !== undefined) read.${name} = ${given};`;
  if (field.map) return `if (isFilled(${value})) read.${name} = ${given};`;
  if (field.repeated || field.type === 'bytes') return `if (${value}.length > 0) read.${name} = ${given};`;
  return INT64.has(field.type)
    ? `if (${value} !== '0') read.${name} = ${given};`
    : `if (${value}) read.${name} = ${given};`;
}

function writerOf(type) {
  const properties = type.fieldsArray.map((field) => `  readonly ${field.name}?: ${givenType(field)} | undefined;\n`);
  const values = type.fieldsArray.map((field) => `    ${field.name}: ${writtenValue(field)},\n`);
  return `
/** The input from which this message is written. */
export interface Given${type.name} {
${properties.join('')}}

export function write${type.name}(given: Given${type.name}): Wire${type.name}Input {
  return {
${values.join('')}  };
}
`;
}

function givenType(field) {
  if (isMessage(field)) return `${listed(field, `Given${field.resolvedType.name}`)}${field.repeated ? '' : ' | null'}`;
  if (isEnum(field)) return listed(field, `Word<'${field.resolvedType.name}'>`);
  if (field.type === 'bytes') return listed(field, 'Uint8Array | string');
  return listed(field, INT64.has(field.type) ? 'number | string' : scalarType(field));
}

function writtenValue(field) {
  const value = `given.${field.name}`;
  if (isMessage(field)) {
    const writer = `write${field.resolvedType.name}`;
    return field.repeated ? `${value}?.map(${writer})` : `${value} && ${writer}(${value})`;
  }
  if (isEnum(field)) {
    const names = `ENUM_NAMES.${field.resolvedType.name}`;
    return field.repeated ? `${value}?.map((word) => ${names}[word])` : `${value} && ${names}[${value}]`;
  }
  return field.type === 'bytes' ? `bytes(${value})` : value;
}
