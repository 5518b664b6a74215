import { unreachable } from '@synod/base';
import type {
  CancelJob,
  ChangeJob,
  Command,
  PauseQueue,
  RetryJob,
  TriggerSchedule,
} from '../../model/commands/commands.js';
import type { LimitCommand, PauseLimit, SetLimitKey } from '../../model/commands/limit-commands.js';
import type { SetQueueKey } from '../../model/commands/queue-key-commands.js';
import type { AuditEvent, AuditSubject } from '../../model/records/cluster/audit.js';
import { excerpt } from '../../model/records/workflows/result-values.js';
import { DELIVERY_AUDIT_ACTION } from '../../model/records/schedules/webhook.js';

/** Describes a user's command for the audit log. Returns undefined for commands from coordinators and workers. */
export function auditEventOf(command: Command): AuditEvent | undefined {
  switch (command.type) {
    case 'submitJobs':
    case 'stageJobs':
      return auditEvent('submission', command.specs[0]?.queue ?? '', 'submitted');
    case 'sendMessage':
      // Messages can be as frequent as submissions, so they are counted like those, and displace no record about a job.
      return auditEvent('submission', command.job?.queue ?? '', 'messaged');
    case 'stageBundle':
    case 'commitBundle':
      return auditEvent('submission', `bundle ${command.sha256}`, 'uploaded');
    case 'cancelJob':
      return auditEvent('job', command.jobId, 'cancelled', cancelDetail(command));
    case 'retryJob':
      return auditEvent('job', command.jobId, 'retried', retryDetail(command));
    case 'deleteJob':
      return auditEvent('job', command.jobId, 'deleted', given({ queue: command.queues[0] }));
    case 'changeJob':
      return auditEvent('job', command.jobId, 'changed', changeDetail(command));
    case 'signalJob':
    case 'signalHandler':
      return auditEvent(
        'job',
        command.jobId,
        command.rejected ? 'rejected' : 'signalled',
        given({ signal: 'name' in command ? command.name : undefined, from: command.sender, reason: command.reason }),
      );
    case 'setQueue':
      return auditEvent('queue', command.queue, 'set');
    case 'pauseQueue':
      return auditEvent('queue', command.queue, command.paused ? 'paused' : 'resumed', pauseDetail(command));
    case 'resetQueue':
      return auditEvent('queue', command.queue, 'reset');
    case 'setQueueKey':
      return auditEvent('queue', command.queue, 'key set', keyLimitsDetail(command));
    case 'pauseQueueKey': {
      const { queue, limitKey, paused, forMs, reason } = command;
      return auditEvent('queue', queue, paused ? 'key paused' : 'key resumed', given({ key: limitKey, forMs, reason }));
    }
    case 'resetQueueKey':
      return auditEvent('queue', command.queue, 'key reset', given({ key: command.limitKey }));
    case 'setLimit':
      return limitEvent(command, 'set', given({ queues: command.settings.queues.join(' ') }));
    case 'pauseLimit':
      return limitEvent(command, command.paused ? 'paused' : 'resumed', pauseDetail(command));
    case 'resetLimit':
      return limitEvent(command, 'reset');
    case 'deleteLimit':
      return limitEvent(command, 'deleted');
    case 'setLimitKey':
      return limitEvent(command, 'key set', keyLimitsDetail(command));
    case 'pauseLimitKey': {
      const { limitKey, paused, forMs, reason } = command;
      return limitEvent(command, paused ? 'key paused' : 'key resumed', given({ key: limitKey, forMs, reason }));
    }
    case 'resetLimitKey':
      return limitEvent(command, 'key reset', given({ key: command.limitKey }));
    case 'redriveQueue':
      return auditEvent('queue', command.queue, 'redriven');
    case 'setSchedule':
      return auditEvent('schedule', command.scheduleId, 'set');
    case 'deleteSchedule':
      return auditEvent('schedule', command.scheduleId, 'deleted');
    case 'pauseSchedule':
      return auditEvent('schedule', command.scheduleId, command.paused ? 'paused' : 'resumed', command.reason);
    case 'triggerSchedule':
      return auditEvent('schedule', command.scheduleId, 'triggered', valuesText(command));
    case 'deliverWebhook':
      return auditEvent('schedule', command.scheduleId, DELIVERY_AUDIT_ACTION);
    case 'backfillSchedule':
      return auditEvent('schedule', command.scheduleId, 'backfilled', valuesText(command));
    case 'setWorkerScheduling':
      if (command.incarnation !== undefined) return undefined;
      return auditEvent('worker', command.workerId, SCHEDULING_ACTIONS[command.scheduling], command.reason);
    case 'createToken': {
      const { tokenId, name, role, queues } = command.token;
      return auditEvent('token', tokenId, 'created', given({ name, role, queues: queues.join(' ') }));
    }
    case 'revokeToken':
      return auditEvent('token', command.tokenId, 'revoked');
    case 'startSession': {
      const { tokenId, role, queues } = command.token;
      return auditEvent('token', tokenId, 'signed in', given({ role, queues: queues.join(' ') }));
    }
    case 'revokeSessions':
      return auditEvent('token', `sessions of ${command.user}`, 'revoked', given({ provider: command.provider }));
    case 'setSso': {
      const providers = command.providers.map(({ name }) => name).join(' ');
      return auditEvent('cluster', 'sso', 'set', given({ providers: providers || 'none' }));
    }
    case 'setAccess':
      return auditEvent('cluster', 'access', 'set', command.mode);
    case 'setBacklogBudget':
      return auditEvent('cluster', 'backlog budget', 'set', `${command.budgetBytes} bytes`);
    case 'setValueStore':
      return command.adopt && auditEvent('cluster', 'value store', 'adopted');
    case 'release':
      return auditEvent('cluster', '', 'released');
    case 'resetTime':
      return auditEvent('cluster', 'time', 'reset');
    case 'noteRequest':
      return auditEvent('cluster', command.target, 'requested', command.request);
    case 'setNotification':
    case 'deleteNotification':
    case 'redriveNotification':
      return auditEvent('cluster', `notification ${command.name}`, NOTIFICATION_ACTIONS[command.type]);
    case 'setWorkdays':
      return auditEvent('cluster', `workdays ${command.name}`, 'set');
    case 'deleteWorkdays':
      return auditEvent('cluster', `workdays ${command.name}`, 'deleted');
    case 'setSecret': {
      const detail = given({ value: command.encrypted && 'set', queues: command.queues?.join(' ') });
      return auditEvent('cluster', `secret ${command.name}`, 'set', detail);
    }
    case 'deleteSecret':
      return auditEvent('cluster', `secret ${command.name}`, 'deleted');
    case 'rekeySecret':
      return auditEvent('cluster', 'secrets', 'rekeyed', given({ key: command.encrypted.keyFingerprint }));
    case 'reviewIncidents':
    case 'reportMessage':
    case 'openAgentSession':
    case 'closeWorker':
    case 'evictWorker':
    case 'assignJobs':
    case 'setWorkerHolds':
    case 'reportAttempts':
    case 'writeJournal':
    case 'loseAttempts':
    case 'registerNode':
    case 'deregisterNode':
    case 'setFeatureLevel':
    case 'setMemoryLimits':
    case 'confirmPurge':
    case 'forgetDeletions':
    case 'recordRefusedDeliveries':
    case 'beginValueUpload':
    case 'renewValueUpload':
    case 'abortValueUpload':
    case 'commitValue':
    case 'commitValues':
    case 'reviseAdoption':
    case 'renewSession':
    case 'addPods':
    case 'claimPod':
    case 'notePods':
    case 'fenceWrite':
    case 'advanceTime':
    case 'fireSchedules':
      return undefined;
    default:
      return unreachable(command);
  }
}

const NOTIFICATION_ACTIONS = { setNotification: 'set', deleteNotification: 'deleted', redriveNotification: 'redriven' };
const SCHEDULING_ACTIONS = { active: 'undrained', cordoned: 'cordoned', draining: 'drained' } as const;

function auditEvent(subject: AuditSubject, target: string, action: string, detail = ''): AuditEvent {
  return { subject, target, action, detail };
}

function limitEvent({ name }: LimitCommand, action: string, detail = ''): AuditEvent {
  return auditEvent('queue', `limit ${name}`, action, detail);
}

/** Describes the date and the parameters that a caller gave, such as `date 2026-12-20, region="eu"`. */
function valuesText({ date, params = {} }: Pick<TriggerSchedule, 'date' | 'params'>): string {
  const values = Object.keys(params)
    .sort()
    .map((name) => `${name}=${excerpt(JSON.stringify(params[name]))}`);
  return [...(date === undefined ? [] : [`date ${date}`]), ...values].join(', ');
}

function given(values: Readonly<Record<string, string | number | undefined>>): string {
  const present = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  return present.map(([name, value]) => `${name} ${String(value)}`).join(', ');
}

function keyLimitsDetail({ limitKey, limits: { maxRunning, rate } }: SetQueueKey | SetLimitKey): string {
  return given({ key: limitKey, maxRunning, rate: rate && `${rate.tokens}/${rate.perMs}ms/${rate.burst}` });
}

function pauseDetail({ reason, forMs }: PauseQueue | PauseLimit): string {
  return forMs === undefined ? reason : given({ forMs, reason });
}

/** The payload itself is left out, because it may be secret. */
function changeDetail({ priority, queue, delayMs, correction, releaseKey, clearOutput }: ChangeJob): string {
  return given({
    priority,
    queue,
    delayMs,
    payload: correction && 'replaced',
    journal: correction?.fresh && 'emptied',
    key: releaseKey && 'released',
    output: clearOutput && 'cleared',
  });
}

function cancelDetail({ reason, force }: CancelJob): string {
  if (!force) return reason;
  return reason === '' ? 'forced' : `forced: ${reason}`;
}

function retryDetail({ corrected, fromEntry, fresh }: RetryJob): string | undefined {
  if (corrected !== undefined) return `with a corrected ${corrected.task.kind === 'workflow' ? 'workflow' : 'job'}`;
  if (fromEntry !== undefined) return `from the durable step ${JSON.stringify(fromEntry)}`;
  return fresh && 'with an empty journal';
}
