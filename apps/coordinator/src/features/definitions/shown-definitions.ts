import { queueSettingsToWire, scheduleSpecToWire, shownReceiver } from '@synod/contracts';
import { definitionIdOf, secretValues } from '@synod/jobs';
import type { DefinitionId, JobSpec, JobsView, NotificationSpec, SetDefinition } from '@synod/jobs';
import { writeLimitSettings } from '@synod/wire';
import type { WireDefinitionInput } from '@synod/wire';
import { timingOfRecord } from '../schedules/index.js';

/** Returns the command that would set a definition as the cluster has it now, or undefined if there is none. */
export function storedDefinition(view: JobsView, { kind, name }: DefinitionId): SetDefinition | undefined {
  if (kind === 'workdays') {
    const days = view.workdaySet(name)?.days;
    return days && { type: 'setWorkdays', name, days };
  }
  if (kind === 'queue') {
    const settings = view.queue(name)?.settings;
    return settings && { type: 'setQueue', queue: name, settings, ifRevision: undefined };
  }
  if (kind === 'limit') {
    const settings = view.limits.get(name)?.settings;
    return settings && { type: 'setLimit', name, settings };
  }
  if (kind === 'notification') {
    const notification = view.notifications.get(name)?.spec;
    return notification && { type: 'setNotification', name, notification, keepsKey: false };
  }
  const spec = view.schedule(name)?.spec;
  return spec && { type: 'setSchedule', scheduleId: name, spec, paused: false };
}

/** Converts a definition to its API form, with its secrets masked as in all other responses. */
export function shownDefinition(command: SetDefinition): WireDefinitionInput {
  const { name } = definitionIdOf(command);
  if (command.type === 'setQueue') return { name, queue: queueSettingsToWire(command.settings) };
  if (command.type === 'setLimit') return { name, limit: writeLimitSettings(command.settings) };
  if (command.type === 'setWorkdays') return { name, workdays: command.days };
  if (command.type === 'setSchedule') {
    return { name, schedule: scheduleSpecToWire(command.spec, timingOfRecord(command.spec.timing)) };
  }
  const { notification } = command;
  return { name, notification: { ...notification, to: notification.to.map(shownReceiver), signingKey: '' } };
}

/** Whether two definitions differ in nothing but secret values. */
export function lookAlike(left: SetDefinition, right: SetDefinition): boolean {
  return canonicalJson(shownDefinition(left)) === canonicalJson(shownDefinition(right));
}

/** Whether a place that holds a secret in both definitions has different values. */
export function changesSecret(before: SetDefinition, after: SetDefinition): boolean {
  const former = secretsOf(before);
  return [...secretsOf(after)].some(([place, value]) => former.has(place) && former.get(place) !== value);
}

function secretsOf(command: SetDefinition): ReadonlyMap<string, string> {
  if (command.type === 'setSchedule') {
    const { job, webhook } = command.spec;
    return new Map([...secretsOfJob(job, 'job'), ...(webhook ? [['webhook', webhook.key] as const] : [])]);
  }
  if (command.type !== 'setNotification') return new Map();
  const { notification, keepsKey } = command;
  return new Map(
    [...secretUrls(notification), ['key', keepsKey ? '' : (notification.signingKey ?? '')] as const].filter(hasValue),
  );
}

type Secret = readonly [place: string, value: string];

function secretUrls({ to }: NotificationSpec): Secret[] {
  return to.map((receiver, index) => [`${index} ${shownReceiver(receiver)}`, receiver]);
}

function secretsOfJob(job: JobSpec, place: string): Secret[] {
  const { task, onFailure } = job;
  const { texts, content } = secretValues(task);
  const names = task.kind === 'exec' ? task.secretEnv : task.kind === 'http' ? task.secretHeaders : undefined;
  return [
    ...texts.map((text, index): Secret => [`${place} ${names?.[index] ?? ''}`, text]),
    ...[[place, content] as const].filter(hasValue),
    ...(task.kind === 'workflow' ? task.steps : []).flatMap((step) =>
      secretsOfJob(step.job, `${place}.steps.${step.name}`),
    ),
    ...(onFailure === undefined ? [] : secretsOfJob(onFailure, `${place}.onFailure`)),
  ];
}

function hasValue([, value]: Secret): boolean {
  return value !== '';
}

/** Serializes a value with the keys of its objects sorted. */
function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    return Object.fromEntries(Object.entries(part).sort(([left], [right]) => (left < right ? -1 : 1)));
  });
}
