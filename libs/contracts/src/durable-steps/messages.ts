import type { JobSpec, SendMessage } from '@synod/jobs';
import { JOURNAL_VALUE_MAX_BYTES, SENT_DATA_MAX_BYTES, TOPIC_MAX_CHARACTERS } from '@synod/wire';
import type { WireJobSpec, WireSendMessageRequest } from '@synod/wire';
import { readKey } from '../jobs/job-requests.js';
import { readSource } from '../specs/job-source.js';
import { CLUSTER_DEFAULTS, readJobSpec } from '../specs/job-spec.js';
import type { SpecDefaults } from '../specs/job-spec.js';
import { JOB_ID_RULE } from '../validation/rules.js';
import { readJsonData } from '../workflows/signals.js';
import { readValueRef } from '../jobs/values.js';
import { Violations } from '../validation/violations.js';
import { refuseAliases } from '../specs/aliases.js';

const TOPIC_PATTERN = new RegExp(`^\\P{Cc}{1,${TOPIC_MAX_CHARACTERS}}$`, 'u');

/**
 * Validates a SendMessage request. The command's `jobId` is as the caller wrote it, and its `data` may be too large to
 * stay inline. Throws `invalidRequest`.
 */
export function sendMessageFromWire(
  request: WireSendMessageRequest,
  defaults: SpecDefaults = CLUSTER_DEFAULTS,
): SendMessage {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, { ...JOB_ID_RULE, required: false });
  if (jobId !== '' && request.spec) violations.add('', 'spec', 'is given together with job_id: keep one');
  if (jobId === '' && !request.spec)
    violations.add('', 'job_id', 'is missing: give it, or the spec of a job with a unique key');
  const job = request.spec && readRecipient(request.spec, defaults, violations);
  const command: SendMessage = {
    type: 'sendMessage',
    jobId,
    topic: readTopic('topic', request.topic, violations),
    ...readData(request, violations),
    ...readKey(request, violations),
    ...(job && { job, ...readSource(request, violations) }),
  };
  violations.throwIfAny();
  return command;
}

export function readTopic(field: string, topic: string, violations: Violations): string {
  if (!TOPIC_PATTERN.test(topic)) {
    violations.add('', field, `must have 1 to ${TOPIC_MAX_CHARACTERS} characters, and no control characters`);
  }
  return topic;
}

function readData(request: WireSendMessageRequest, violations: Violations): Pick<SendMessage, 'data' | 'dataRef'> {
  if (!request.dataRef) {
    const sizeBytes = Buffer.byteLength(request.data);
    if (sizeBytes <= SENT_DATA_MAX_BYTES) return { data: readJsonData(request.data, violations, SENT_DATA_MAX_BYTES) };
    violations.add(
      '',
      'data',
      `takes ${sizeBytes} bytes; at most ${SENT_DATA_MAX_BYTES} are allowed: upload it, and give data_ref`,
    );
    return { data: '' };
  }
  if (request.data !== '') violations.add('', 'data_ref', 'is given together with data: keep one');
  const dataRef = readValueRef(request.dataRef, 'data_ref', violations);
  // Such data could also be sent inline, and an idempotency key would not recognize it in that form.
  if (dataRef.sizeBytes <= JOURNAL_VALUE_MAX_BYTES) {
    violations.add('', 'data_ref', `is for more than ${JOURNAL_VALUE_MAX_BYTES} bytes: give less as data`);
  }
  return { data: '', dataRef };
}

/** Validates the job that is created if its unique key has none. */
function readRecipient(wire: WireJobSpec, defaults: SpecDefaults, violations: Violations): JobSpec | undefined {
  // This check comes before the conversion, which is slow for a workflow.
  if (!wire.handler) {
    violations.add('spec', 'handler', 'is missing: only a handler can receive messages');
    return undefined;
  }
  const spec = readJobSpec(wire, 'spec', violations, defaults);
  refuseAliases(spec, 'spec', violations);
  if (spec.uniqueKey === undefined) {
    violations.add(
      'spec',
      'unique_key',
      'is missing: give the key of the job that gets the message, or send to a job id',
    );
  }
  if (spec.onDuplicate === 'allow') {
    violations.add('spec', 'on_duplicate', 'allows several jobs with the key, but a message goes to one: remove it');
  }
  if (spec.array !== undefined || spec.broadcast) {
    violations.add(
      'spec',
      spec.broadcast ? 'broadcast' : 'array',
      'creates several jobs, but a message goes to one: remove it',
    );
  }
  if (spec.mode === 'atMostOnce') {
    violations.add('spec', 'mode', 'is AT_MOST_ONCE, in which a handler cannot wait for messages: choose another mode');
  }
  return spec;
}
