import { CommandRefusedError, describeError } from '@synod/contracts';
import { definitionIdOf, definitionKey, isDeletion, jobSpec, NO_QUEUE_SETTINGS, workdaysUnknown } from '@synod/jobs';
import type {
  CommandRefusal,
  DefinitionAction,
  DefinitionCommand,
  DefinitionId,
  DefinitionKind,
  JobsView,
} from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { queuesOf } from '../../api/access/caller.js';
import type { NotificationWarnings } from '../notifications/index.js';
import { denialOf } from './definition-access.js';
import { FutureLimits } from './future-limits.js';
import { FutureTargets } from './future-targets.js';
import { FutureSchedules } from './future-schedules.js';

/** One command of a plan. */
export interface PlannedCommand {
  readonly command: DefinitionCommand;
  readonly set: string;
  /** Whether the definition starts paused if it is created. */
  readonly paused: boolean;
}

const TOO_MANY = {
  workdays: 'tooManyWorkdays',
  queue: 'tooManyQueues',
  limit: 'tooManyLimits',
  notification: 'tooManyNotifications',
  schedule: 'tooManySchedules',
} as const;

/** Finds what the cluster would refuse halfway through a plan, and what a person should know before carrying it out. */
export class PlanChecks {
  private readonly commands: ReadonlyMap<string, DefinitionCommand>;
  readonly schedules: FutureSchedules;
  readonly limits: FutureLimits;
  private readonly targets: FutureTargets;
  private readonly maySeeNotifications: boolean;
  private readonly mayChangeSchedules: boolean;
  private usersOfWorkdays: Map<string, string[]> | undefined;
  private readonly created: Record<DefinitionKind, number> = {
    workdays: 0,
    queue: 0,
    limit: 0,
    notification: 0,
    schedule: 0,
  };

  constructor(
    private readonly view: JobsView,
    planned: readonly PlannedCommand[],
    private readonly notificationWarnings: NotificationWarnings,
    /** The warnings about the runs that the plan strands, by {@link definitionKey}. */
    private readonly stranding: ReadonlyMap<string, readonly string[]>,
    call: CallContext,
  ) {
    this.maySeeNotifications = queuesOf(call).length === 0;
    this.mayChangeSchedules = denialOf(call, 'schedule') === undefined;
    this.commands = new Map(planned.map(({ command }) => [definitionKey(definitionIdOf(command)), command]));
    this.schedules = new FutureSchedules(view, [...this.commands.values()], call);
    this.limits = new FutureLimits(view, [...this.commands.values()]);
    this.targets = new FutureTargets(view, [...this.commands.values()]);
  }

  /** Returns why the cluster would refuse a command. Call it once for each change, in the order of the plan. */
  problemOf(command: DefinitionCommand, action: DefinitionAction): string | undefined {
    const overLimit = action === 'create' ? this.countCreation(definitionIdOf(command)) : undefined;
    const refusal =
      overLimit ??
      this.brokenReference(command) ??
      this.unavailableSecret(command) ??
      this.untrackedKeys(command) ??
      this.limits.refusalOf(command);
    return refusal ? describeError(new CommandRefusedError(refusal))?.message : this.schedules.problemOf(command);
  }

  warningsOf(planned: PlannedCommand, action: DefinitionAction): string[] {
    const stranding = this.stranding.get(definitionKey(definitionIdOf(planned.command))) ?? [];
    return [
      ...stranding,
      ...this.warningsOfWaitingRuns(planned.command),
      ...this.warningsOfDefinition(planned, action),
    ];
  }

  /** A run that waits for its turn was submitted when its schedule fired, so a new job doesn't reach it. */
  private warningsOfWaitingRuns(command: DefinitionCommand): string[] {
    // Comparing the jobs would show a caller who may only read whether a guessed secret is right.
    if (command.type !== 'setSchedule' || !this.mayChangeSchedules) return [];
    const { scheduleId, spec } = command;
    const known = this.view.schedule(scheduleId);
    if (known === undefined || this.view.scheduleJobs(scheduleId, 1).waiting.length === 0) return [];
    if (jobSpec.equal(known.spec.job, spec.job)) return [];
    return [
      `its waiting runs keep the old job; cancel them if they must not run it: see synod schedule show ${scheduleId}`,
    ];
  }

  private warningsOfDefinition({ command, paused }: PlannedCommand, action: DefinitionAction): string[] {
    const { kind, name } = definitionIdOf(command);
    if (paused && action !== 'create' && this.isRunning({ kind, name })) {
      return [`is not paused, because paused: true counts only at creation; to pause it: synod ${kind} pause ${name}`];
    }
    const ofWatchers =
      isDeletion(command) && this.maySeeNotifications ? this.targets.warningsOfDeletion({ kind, name }) : [];
    if (command.type === 'resetQueue') return [...this.warningsOfPrunedQueue(name), ...ofWatchers];
    if (command.type === 'deleteNotification') {
      const unsent = this.view.notifications.outbox().filter(({ incident }) => incident.notification === name).length;
      return unsent === 0 ? [] : [`its undelivered messages (${unsent}) are deleted with it`];
    }
    if (command.type !== 'setNotification') return ofWatchers;
    const isChanged = action === 'create' || action === 'update';
    return [
      ...(isChanged ? this.notificationWarnings(command.notification) : []),
      // An unchanged notification loses its schedule when that is renamed.
      ...this.targets.warningsOfNotification(command.notification),
    ];
  }

  /** Deletions come last, so they make no room for what the same plan creates. */
  private countCreation({ kind, name }: DefinitionId): CommandRefusal | undefined {
    // A queue that is only paused already counts against the limit.
    if (kind === 'queue' && (this.view.queue(name)?.revision ?? 0) > 0) return undefined;
    this.created[kind] += 1;
    const { used, limit } = this.view.definitions.capacity(kind);
    return used + this.created[kind] > limit ? { code: TOO_MANY[kind], limit } : undefined;
  }

  private brokenReference(command: DefinitionCommand): CommandRefusal | undefined {
    if (command.type === 'deleteWorkdays') {
      const { name } = command;
      const scheduleIds = this.futureUsersOf(name);
      return scheduleIds.length === 0
        ? undefined
        : { code: 'workdaysInUse', name, scheduleIds, count: scheduleIds.length };
    }
    const name = command.type === 'setSchedule' ? command.spec.workdays : undefined;
    if (name === undefined) return undefined;
    const ofWorkdays = this.commandFor({ kind: 'workdays', name });
    if (ofWorkdays === undefined ? this.view.workdaySet(name) !== undefined : !isDeletion(ofWorkdays)) return undefined;
    return workdaysUnknown(
      name,
      this.view.workdaySets().filter((set) => set.name !== name),
    );
  }

  private unavailableSecret(command: DefinitionCommand): CommandRefusal | undefined {
    return command.type === 'setSchedule' ? this.view.secrets.refusalOf(command.spec.job) : undefined;
  }

  private untrackedKeys(command: DefinitionCommand): CommandRefusal | undefined {
    if (command.type === 'resetQueue') return this.view.queueKeys.refusalOf(command.queue, NO_QUEUE_SETTINGS);
    return command.type === 'setQueue' ? this.view.queueKeys.refusalOf(command.queue, command.settings) : undefined;
  }

  /** Returns the sorted ids of the existing schedules that use a set of working days once the plan is carried out. */
  private futureUsersOf(workdays: string): string[] {
    if (this.usersOfWorkdays === undefined) {
      this.usersOfWorkdays = new Map();
      for (const scheduleId of this.view.scheduleIds()) {
        const name = this.futureWorkdaysOf(scheduleId);
        if (name === undefined) continue;
        const users = this.usersOfWorkdays.get(name) ?? [];
        users.push(scheduleId);
        this.usersOfWorkdays.set(name, users);
      }
    }
    return this.usersOfWorkdays.get(workdays)?.toSorted() ?? [];
  }

  /** Returns the working days that an existing schedule uses once the plan is carried out. */
  private futureWorkdaysOf(name: string): string | undefined {
    const command = this.commandFor({ kind: 'schedule', name });
    if (command === undefined) return this.view.schedule(name)?.spec.workdays;
    return command.type === 'setSchedule' ? command.spec.workdays : undefined;
  }

  private isRunning({ kind, name }: DefinitionId): boolean {
    if (kind === 'queue') return this.view.queue(name)?.paused === false;
    if (kind === 'limit') return this.view.limits.get(name)?.paused === false;
    return kind === 'schedule' && this.view.schedule(name)?.paused === false;
  }

  private warningsOfPrunedQueue(name: string): string[] {
    const queue = this.view.queue(name);
    if (queue === undefined) return [];
    const { waiting, ready, assigned, running } = queue.counts;
    const unfinished = waiting + ready + assigned + running;
    return [
      ...(unfinished === 0 ? [] : [`its unfinished jobs (${unfinished}) are kept, and run without its limits`]),
      ...(queue.paused ? ['it stays paused'] : []),
    ];
  }

  private commandFor(id: DefinitionId): DefinitionCommand | undefined {
    return this.commands.get(definitionKey(id));
  }
}
