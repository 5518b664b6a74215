import { UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../flags/flags.js';
import { progressText } from '../output/child-jobs-text.js';
import { graphSvg } from '../output/graph-svg.js';
import { graphText } from '../output/graph-text.js';
import type { CliSession } from '../session/session.js';
import { addWatchFlag, watching } from '../waiting/watch.js';
import type { WatchFlags } from '../waiting/watch.js';

export function addWorkflowCommand(root: UsageCommand, session: CliSession): void {
  const workflow = root.command('workflow').summary('draw a workflow, run its failed steps again');
  addGraph(workflow, session);
  addRetry(workflow, session);
}

function addGraph(workflow: UsageCommand, session: CliSession): void {
  const command = workflow
    .command('graph')
    .summary('draw the steps of a workflow, with the state of each')
    .argument('<id>', 'id of the workflow')
    .option('--svg', 'print it as SVG');
  withExamples(command, [
    ['synod workflow graph ID --watch', 'see it move'],
    ['synod workflow graph ID --svg', 'a picture, to be sent into a file'],
  ]);
  addWatchFlag(command).action(async (jobId: string, flags: WatchFlags & { readonly svg?: boolean }) =>
    watching(session, flags, async () => {
      const { parts, state } = await session.client.get(jobId);
      if (parts === undefined || parts.steps.length === 0) {
        throw new UsageError(
          { code: 'invalidValue', option: '<id>' },
          `job ${jobId} is no workflow; see: synod job show ${jobId}`,
        );
      }
      if (flags.svg) return session.print(graphSvg(parts.steps));
      await session.show(
        { jobId, state, ...parts },
        ({ steps }) => `${graphText(steps, session.paint)}${state}: ${progressText(parts)}\n`,
      );
    }),
  );
}

function addRetry(workflow: UsageCommand, session: CliSession): void {
  const command = workflow
    .command('retry')
    .summary('run again what did not succeed')
    .description(
      'Runs the steps of a workflow that did not succeed, and all behind them; of an array, those indexes. It must have ended. Results of the other steps stay.',
    )
    .argument('<id>', 'id of the workflow or array')
    .option('--from <step>', 'this step and all behind it instead');
  withExamples(command, [['synod workflow retry ID --from load', 'without extracting again']]);
  command.action(async (jobId: string, { from }: { readonly from?: string }) => {
    const { state, revision } = await session.client.get(jobId);
    if (from === undefined && state === 'succeeded') {
      return session.show(
        { jobId, retried: false },
        () => `job ${jobId} has succeeded: nothing runs again without --from\n`,
      );
    }
    if (from === undefined) await session.client.retry(jobId, { ifRevision: revision });
    else await session.client.retry(`${jobId}.${from}`);
    await session.show({ jobId, retried: true }, () => `job ${jobId} runs again\n`);
  });
}
