import { asJson, parameterVariable, sendsInputsAsBody } from '@synod/jobs';
import type { ExecLimits, ExecTask, HttpTask, JobSpec, Resources } from '@synod/jobs';
import type { WireAssignment, WireParameterValue, WirePartInput, WireWebhookDelivery } from '@synod/wire';
import { RESULT_MAX_BYTES } from '@synod/wire/limits';
import type { HostDevices } from '../resources/host-resources.js';
import { storedInputsOf, type StoredInputs } from '../values/stored-inputs.js';

/** A job spec combined with the extra inputs that came with its assignment. */
export interface AssignedSpec extends JobSpec {
  /** For a workflow step: the results of earlier steps, by step name. */
  readonly results?: Readonly<Record<string, string>>;
  /** For a run that a webhook started: the request's body, in base64. */
  readonly webhookBody?: string;
  /** The names of the GPUs that are reserved for the attempt, if it has any. */
  readonly gpus?: readonly string[];
  /** The size above which a result goes to the value store. Unset if the cluster has no store. */
  readonly inlineResultBytes?: number;
  /** Set if that size is the job's share of its workflow, so that the report has the result beside its stored copy. */
  readonly copiesResult?: true;
  /** What a command needs from the value store, if anything. Steps with stored results are not in `results`. */
  readonly storedInputs?: StoredInputs;
  /** Set if the task can't be given its inputs, and then the reason. */
  readonly refusal?: string;
}

type AssignmentInputs = Pick<WireAssignment, 'part' | 'gpus'> &
  Partial<Pick<WireAssignment, 'inputs' | 'values' | 'inlineResultMaxBytes'>>;

/** The maximum length of a header value added to an HTTP task. Servers commonly allow 8 or 16 KiB for all headers. */
const MAX_HEADER_CHARACTERS = 4_096;
const NO_LIMITS: ExecLimits = { ulimits: [], memoryMaxBytes: 0, cpuMaxPercent: 0, pidsMax: 0, policy: 'prefer' };

/**
 * Returns the job spec as this worker will run it. Parameters, an array task's index, a `forEach` step's list item and
 * the reserved GPUs are passed to the task as environment variables or HTTP headers. Reserved CPU and memory become
 * process limits.
 */
export function assignedSpec(
  spec: JobSpec,
  assignment: AssignmentInputs,
  host: HostDevices = { gpuNames: [], canLimit: false },
): AssignedSpec {
  const assigned = withInputs(spec, assignment, host);
  if (!assignment.values) return assigned;
  const inlineResultBytes = assignment.inlineResultMaxBytes || RESULT_MAX_BYTES;
  const limit =
    assignment.part && assignment.inlineResultMaxBytes
      ? { inlineResultBytes, copiesResult: true as const }
      : { inlineResultBytes };
  return Object.assign({}, assigned, limit, assignment.part && fromStore(spec, assignment.part));
}

/** Returns the fields that tell a step what it needs from the value store. */
function fromStore({ task }: JobSpec, part: WirePartInput): Pick<AssignedSpec, 'results' | 'storedInputs' | 'refusal'> {
  const storedSteps = new Set(part.storedResults.map(({ step }) => step));
  if (task.kind === 'http') {
    if (storedSteps.size === 0 || !sendsInputsAsBody(task)) return {};
    const steps = [...storedSteps].join(', ');
    return {
      refusal: `the results of earlier steps (${steps}) are too large for a request: give this step a body of its own`,
    };
  }
  const storedInputs = storedInputsOf(part);
  if (storedInputs === undefined) return {};
  const results = Object.fromEntries(Object.entries(part.results).filter(([step]) => !storedSteps.has(step)));
  return { storedInputs, results };
}

function withInputs(spec: JobSpec, { part, gpus, inputs }: AssignmentInputs, host: HostDevices): AssignedSpec {
  const { task, resources } = spec;
  const params = inputs?.params ?? [];
  const hasInputs = Boolean(part) || params.length > 0;
  if (task.kind === 'http' && hasInputs) return { ...spec, task: requestOf(task, part, params) };
  const webhook = inputs?.webhook;
  if (task.kind !== 'exec' || (!hasInputs && !webhook && resources === undefined)) return spec;
  const gpuNames = gpus.map((index) => host.gpuNames[index] ?? String(index));
  const devices = gpuNames.join();
  const env = {
    ...task.env,
    ...(part && variablesOf(part)),
    ...Object.fromEntries(params.map(({ name, value }) => [parameterVariable(name), value])),
    ...(webhook && webhookVariables(webhook)),
    ...(devices === '' ? {} : { SYNOD_GPUS: devices, CUDA_VISIBLE_DEVICES: devices }),
  };
  return {
    ...spec,
    task: { ...task, env, ...(host.canLimit || task.image !== undefined ? limitsOf(task, resources) : {}) },
    ...(devices === '' ? {} : { gpus: gpuNames }),
    ...(part?.step ? { results: part.results } : {}),
    ...(webhook && { webhookBody: webhook.body.toString('base64') }),
  };
}

function variablesOf({ parent, step, index, size, item }: WirePartInput): Record<string, string> {
  return {
    SYNOD_PARENT_ID: parent,
    ...(step === '' ? {} : { SYNOD_STEP: step }),
    ...(size === 0 ? {} : { SYNOD_ARRAY_INDEX: String(index), SYNOD_ARRAY_SIZE: String(size) }),
    ...(item === undefined ? {} : { SYNOD_ITEM: item }),
  };
}

function webhookVariables({ deliveryId, event, contentType }: WireWebhookDelivery): Record<string, string> {
  return { SYNOD_WEBHOOK_ID: deliveryId, SYNOD_WEBHOOK_EVENT: event, SYNOD_WEBHOOK_CONTENT_TYPE: contentType };
}

/** Turns reserved CPU and memory into limits. Limits that the job sets explicitly take precedence. */
function limitsOf({ limits = NO_LIMITS }: ExecTask, { cpu = 0, memory = 0 }: Resources = {}): Pick<ExecTask, 'limits'> {
  if (cpu + memory === 0) return {};
  const { memoryMaxBytes, cpuMaxPercent, pidsMax } = limits;
  const policy = memoryMaxBytes + cpuMaxPercent + pidsMax > 0 ? limits.policy : 'prefer';
  return {
    limits: {
      ...limits,
      policy,
      memoryMaxBytes: memoryMaxBytes || memory,
      cpuMaxPercent: cpuMaxPercent || Math.ceil(Math.round(cpu * 1_000) / 10),
    },
  };
}

/**
 * Adds a job's inputs to its HTTP request. The inputs, such as the parameters, the array index and the results of
 * earlier steps, become headers unless they are too long. If a POST, PUT or PATCH request has no body, the parameters
 * and a step's results and list item are also sent as a JSON body.
 */
function requestOf(task: HttpTask, part: WirePartInput | null, values: readonly WireParameterValue[]): HttpTask {
  const results = `{${Object.entries(part?.results ?? {})
    .map(([name, text]) => `"${name}":${asJson(text)}`)
    .join()}}`;
  const params = JSON.stringify(Object.fromEntries(values.map(({ name, value }) => [name, value])));
  const facts = {
    ...(part && variablesOf(part)),
    // A stored result is too long for a header, and `results` only has a placeholder for it.
    ...(results === '{}' || part?.storedResults.length ? {} : { SYNOD_RESULTS: results }),
    ...(params === '{}' ? {} : { SYNOD_PARAMS: params }),
  };
  const inputHeaders = Object.entries(facts)
    .map(([name, value]) => [name.toLowerCase().replaceAll('_', '-'), headerText(value)] as const)
    .filter(([, value]) => value.length <= MAX_HEADER_CHARACTERS);
  const headers = { ...task.headers, ...Object.fromEntries(inputHeaders) };
  const members = [
    ...(part?.step ? [`"results":${results}`] : []),
    ...(part?.step && part.item !== undefined ? [`"item":${JSON.stringify(part.item)}`] : []),
    ...(params === '{}' ? [] : [`"params":${params}`]),
  ];
  if (members.length === 0 || !sendsInputsAsBody(task)) return { ...task, headers };
  const body = `{${members.join()}}`;
  return {
    ...task,
    headers: { 'content-type': 'application/json', ...headers },
    body: Buffer.from(body).toString('base64'),
  };
}

/**
 * Escapes text so that it fits in an HTTP header, as a single line of ASCII. If the text is JSON, the result parses to
 * the same value.
 */
function headerText(text: string): string {
  return text
    .slice(0, MAX_HEADER_CHARACTERS + 1)
    .replaceAll(/[\t\r\n]/g, ' ')
    .replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
