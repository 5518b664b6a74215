import { UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { progressText, stateOf, stepWarnings } from '../../output/child-jobs-text.js';
import { graphSvg, itemsSvg } from '../../output/graph-svg.js';
import { graphText, itemsText } from '../../output/graph-text.js';
import { signalCommands } from '../../output/signal-text.js';
import type { CliSession } from '../../session/session.js';
import { addWatchFlag, watching } from '../../waiting/watch.js';
import type { WatchFlags } from '../../waiting/watch.js';
import { GraphReader } from './read-graph.js';
import { addWorkflowRetry } from './workflow-retry.js';

export function addWorkflowCommand(root: UsageCommand, session: CliSession): void {
  const workflow = root.command('workflow').summary('draw a workflow, or retry its failed steps');
  addGraph(workflow, session);
  addWorkflowRetry(workflow, session);
}

function addGraph(workflow: UsageCommand, session: CliSession): void {
  const command = workflow
    .command('graph')
    .summary('draw the steps of a workflow, with the state of each')
    .argument('<id>', 'id of the workflow')
    .option('--svg', 'print the graph as SVG');
  withExamples(command, [
    ['synod workflow graph ID --watch', 'redraw the graph as the workflow runs'],
    ['synod workflow graph ID --svg', 'print an image that you can redirect to a file'],
  ]);
  addWatchFlag(command).action(async (jobId: string, flags: WatchFlags & { readonly svg?: boolean }) =>
    watching(session, flags, async () => {
      const job = await session.client.get(jobId, { loadResult: false });
      const { parts, state } = job;
      if (parts === undefined || (parts.steps.length === 0 && job.spec.workflow === undefined)) {
        throw new UsageError(
          { code: 'invalidValue', option: '<id>' },
          `job ${jobId} ${job.spec.workflow ? 'has no steps to draw' : 'is no workflow'}; see: synod job show ${jobId}`,
        );
      }
      const reader = new GraphReader(session.client);
      const steps = await reader.stepsOf(job, jobId);
      const items = steps.length === 0 ? await reader.itemsOf(job, jobId) : undefined;
      if (flags.svg) return session.print(Buffer.from(items ? itemsSvg(items) : graphSvg(steps)));
      if (session.structured) return session.print(session.document({ jobId, state, ...parts, steps, ...items }));
      await session.describe({ job, parts, steps, items }, (shown) =>
        [
          shown.items ? itemsText(shown.items, session.paint) : graphText(shown.steps, session.paint),
          ...stepWarnings(shown.parts).map((warning) => `warning: ${warning}\n`),
          ...signalCommands(shown.job).map((command) => `to go on: ${command}\n`),
          `${stateOf(shown.job)}: ${progressText(shown.parts)}\n`,
        ].join(''),
      );
    }),
  );
}
