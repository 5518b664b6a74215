import { definitionIdOf, definitionKey, isDeletion, queuesOfSpec } from '@synod/jobs';
import type { DefinitionCommand, DefinitionId, JobSpec, JobsView, NotificationSpec } from '@synod/jobs';
import { DEFAULT_QUEUE } from '@synod/wire';

/** Knows which of the schedules and queues that notifications watch will exist once a plan is carried out. */
export class FutureTargets {
  private readonly commands: ReadonlyMap<string, DefinitionCommand>;
  private usedQueues: ReadonlySet<string> | undefined;

  constructor(
    private readonly view: JobsView,
    commands: readonly DefinitionCommand[],
  ) {
    this.commands = new Map(commands.map((command) => [definitionKey(definitionIdOf(command)), command]));
  }

  /** Returns a warning for each filter of a notification that names something which will not exist. */
  warningsOfNotification(spec: NotificationSpec): string[] {
    return (['schedule', 'queue'] as const).flatMap((kind) => {
      const id = { kind, name: spec[kind] };
      if (id.name === '' || this.willExist(id)) return [];
      const isPruned = this.commands.has(definitionKey(id));
      const missing = isPruned ? `its ${kind} ${id.name} is no longer in the files` : `there is no ${kind} ${id.name}`;
      return [`${missing}, so no job will match: correct the name after ${kind}:, or define that ${kind}`];
    });
  }

  /** Returns a warning for each notification outside the plan that watches a definition which the plan deletes. */
  warningsOfDeletion(id: DefinitionId): string[] {
    const { kind, name } = id;
    if (kind !== 'schedule' && kind !== 'queue') return [];
    return this.view.notifications
      .all()
      .filter(
        (it) => it.spec[kind] === name && !this.commands.has(definitionKey({ kind: 'notification', name: it.name })),
      )
      .filter(() => !this.willExist(id))
      .map((it) => `the notification ${it.name} watches it, so no job will match: change its ${kind}, or delete it`);
  }

  /** A queue needs no definition: it also exists through its jobs, its limits and the schedules that submit to it. */
  willExist(id: DefinitionId): boolean {
    const { kind, name } = id;
    const command = this.commands.get(definitionKey(id));
    const stored = kind === 'schedule' ? this.view.schedule(name) : this.view.queue(name);
    if (command === undefined ? stored !== undefined : !isDeletion(command)) return true;
    if (kind === 'schedule') return false;
    this.usedQueues ??= new Set([...this.scheduledJobs().flatMap(queuesOf), ...this.queuesOfPlannedLimits()]);
    return name === DEFAULT_QUEUE || this.usedQueues.has(name);
  }

  private queuesOfPlannedLimits(): string[] {
    return [...this.commands.values()].flatMap((it) => (it.type === 'setLimit' ? it.settings.queues : []));
  }

  private scheduledJobs(): JobSpec[] {
    const untouched = [...this.view.scheduleIds()]
      .filter((name) => !this.commands.has(definitionKey({ kind: 'schedule', name })))
      .flatMap((name) => this.view.schedule(name)?.spec.job ?? []);
    const planned = [...this.commands.values()].flatMap((it) => (it.type === 'setSchedule' ? [it.spec.job] : []));
    return [...untouched, ...planned];
  }
}

function queuesOf(job: JobSpec): readonly string[] {
  return [...queuesOfSpec(job), ...(job.onFailure ? [job.onFailure.queue] : [])];
}
