import { CommandRefusedError, describeError } from '@synod/contracts';
import { upstreamInUse, upstreamsFirst, upstreamsOf } from '@synod/jobs';
import type { DefinitionCommand, JobsView, ScheduleSpec } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { mayReadSchedule, problemOfSchedule, unfitnessOf, withoutHiddenSchedules } from '../schedules/index.js';
import type { ScheduleGraph } from '../schedules/index.js';

/** Knows which schedules wait for which once a plan is carried out. */
export class FutureSchedules {
  /** The definition of each schedule that the plan sets, and undefined for each that it deletes. */
  private readonly planned = new Map<string, ScheduleSpec | undefined>();
  private hasCycle: boolean | undefined;
  private readonly graph: ScheduleGraph = {
    specOf: (id) => (this.planned.has(id) ? this.planned.get(id) : this.view.schedule(id)?.spec),
    mayCloseCycle: () => (this.hasCycle ??= this.searchForCycle()),
    // A dependent that the plan creates, or makes wait, reports a problem of that wait itself.
    dependentsOf: (id) => this.view.dependentsOf(id).filter((dependent) => this.upstreamsOf(dependent).includes(id)),
    mayName: (id) => this.planned.has(id) || mayReadSchedule(this.view, this.call, id),
  };

  constructor(
    private readonly view: JobsView,
    commands: readonly DefinitionCommand[],
    private readonly call: CallContext,
  ) {
    for (const command of commands) {
      if (command.type === 'setSchedule') this.planned.set(command.scheduleId, command.spec);
      if (command.type === 'deleteSchedule') this.planned.set(command.scheduleId, undefined);
    }
  }

  /** Returns why the cluster would refuse a command because of a wait between schedules. */
  problemOf(command: DefinitionCommand): string | undefined {
    if (command.type === 'setSchedule') {
      const problem = problemOfSchedule(this.graph, command);
      return problem && (describeError(problem) ?? problem).message;
    }
    if (command.type !== 'deleteSchedule') return undefined;
    const refusal = upstreamInUse(command.scheduleId, this.graph.dependentsOf(command.scheduleId));
    return refusal && describeError(new CommandRefusedError(withoutHiddenSchedules(refusal, this.graph)))?.message;
  }

  /**
   * Sorts the commands about schedules so that no wait is broken halfway through the plan. The other commands keep their
   * places. Upstreams are set before their dependents. After those come the schedules that nothing can wait for any
   * more, each after the schedules that have waited for it until now.
   */
  inSafeOrder<Step extends { readonly command: DefinitionCommand }>(steps: readonly Step[]): Step[] {
    const byId = new Map<string, Step>();
    for (const step of steps) if ('scheduleId' in step.command) byId.set(step.command.scheduleId, step);
    const ids = [...byId.keys()];
    const leaving = new Set(ids.filter((id) => this.stopsBeingUpstream(id)));
    const staying = ids.filter((id) => !leaving.has(id));
    const order = [
      ...upstreamsFirst(staying, (id) => this.upstreamsOf(id)),
      ...upstreamsFirst([...leaving], (id) => this.view.dependentsOf(id)),
    ].values();
    return steps.map((step) => ('scheduleId' in step.command ? (byId.get(order.next().value ?? '') ?? step) : step));
  }

  /** Whether the plan leaves a cycle anywhere. One search for the whole plan saves a search for each of its schedules. */
  private searchForCycle(): boolean {
    const reached = new Set([...this.planned.keys()].filter((id) => this.upstreamsOf(id).length > 0));
    // The loop also visits the ids that it adds.
    for (const id of reached) for (const upstreamId of this.upstreamsOf(id)) reached.add(upstreamId);
    const earlier = new Set<string>();
    for (const id of upstreamsFirst([...reached], (other) => this.upstreamsOf(other))) {
      earlier.add(id);
      if (this.upstreamsOf(id).some((upstreamId) => !earlier.has(upstreamId))) return true;
    }
    return false;
  }

  private stopsBeingUpstream(scheduleId: string): boolean {
    const spec = this.planned.get(scheduleId);
    return spec === undefined || (this.view.dependentsOf(scheduleId).length > 0 && unfitnessOf(spec) !== undefined);
  }

  private upstreamsOf(scheduleId: string): readonly string[] {
    const spec = this.graph.specOf(scheduleId);
    return spec === undefined ? [] : upstreamsOf(spec.job);
  }
}
