import { inOrderOfRoom, type OrderedLimit } from '@synod/contracts';
import { MAX_LIMITS_PER_QUEUE, NAMED_LIMITS_LEVEL } from '@synod/jobs';
import type { CommandRefusal, DefinitionCommand, JobsView, SetLimit } from '@synod/jobs';

/** Knows what carrying out a plan does to named limits. */
export class FutureLimits {
  private readonly ordered: readonly OrderedLimit<SetLimit>[];
  private readonly fullQueues: ReadonlyMap<string, string | undefined>;

  constructor(
    private readonly view: JobsView,
    commands: readonly DefinitionCommand[],
  ) {
    const setters = commands.filter((command) => command.type === 'setLimit');
    this.ordered = setters.length === 0 ? [] : inOrderOfRoom(setters, view.limits.all());
    this.fullQueues = new Map(this.ordered.map(({ limit, fullQueue }) => [limit.name, fullQueue]));
  }

  /** Sorts the commands that set limits so that each finds room for its queues. The other commands keep their places. */
  inSafeOrder<Step extends { readonly command: DefinitionCommand }>(steps: readonly Step[]): Step[] {
    const byCommand = new Map<DefinitionCommand | undefined, Step>(steps.map((step) => [step.command, step]));
    const order = this.ordered.values();
    return steps.map((step) =>
      step.command.type === 'setLimit' ? (byCommand.get(order.next().value?.limit) ?? step) : step,
    );
  }

  /** Deletions come last, so they make no room for a queue. */
  refusalOf(command: DefinitionCommand): CommandRefusal | undefined {
    if (command.type === 'deleteLimit') return this.view.limits.refusalOfPruning(command.name);
    if (command.type !== 'setLimit') return undefined;
    if (this.view.featureLevel < NAMED_LIMITS_LEVEL) {
      return { code: 'featureLevelTooLow', level: this.view.featureLevel, needed: NAMED_LIMITS_LEVEL };
    }
    const queue = this.fullQueues.get(command.name);
    return queue === undefined ? undefined : { code: 'queueInTooManyLimits', queue, limit: MAX_LIMITS_PER_QUEUE };
  }
}
