import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { Gate, untilPasses, type LocalCluster } from '../index.js';
import { patient } from './rolling-upgrade.spec-support.js';

/** A workflow that runs an inner workflow for each of two regions. Each inner step adds a line to a file when it starts. */
export class RunningNestedWorkflow {
  private readonly gate: Gate;
  private readonly stepsFile: string;
  private readonly reportFile: string;
  private jobId = '';

  private constructor(private readonly cluster: LocalCluster) {
    this.gate = new Gate(cluster.directory);
    this.stepsFile = join(cluster.directory, 'nested-steps');
    this.reportFile = join(cluster.directory, 'nested-report');
  }

  /** Resolves when the first step of both inner workflows runs. Those steps keep running until `finish`. */
  static async start(cluster: LocalCluster): Promise<RunningNestedWorkflow> {
    const workflow = new RunningNestedWorkflow(cluster);
    writeFileSync(workflow.stepsFile, '');
    workflow.jobId = (await cluster.client.submit(workflow.spec())).jobId;
    await untilPasses('both inner workflows to start', () => {
      expect(workflow.startedSteps()).toEqual(['extract eu', 'extract us']);
    });
    return workflow;
  }

  /** Lets the workflow run to its end. Returns the results that its last step got, and the inner steps that have started. */
  async finish(): Promise<{ report: string; steps: string[] }> {
    this.gate.open();
    expect(await this.cluster.client.wait(this.jobId)).toMatchObject({ state: 'succeeded' });
    return { report: readFileSync(this.reportFile, 'utf8'), steps: this.startedSteps() };
  }

  private startedSteps(): string[] {
    return readFileSync(this.stepsFile, 'utf8').trim().split('\n').sort();
  }

  private spec(): JobSpec {
    const step = (name: string, command: string) =>
      patient(`echo "${name} $SYNOD_PARAM_REGION" >> ${this.stepsFile}; ${command}`);
    const extract = step('extract', this.gate.waitCommand);
    const load = step('load', 'echo "$SYNOD_PARAM_REGION is loaded" > "$SYNOD_RESULT"');
    const region: JobSpec = {
      params: [{ name: 'region' }],
      workflow: {
        steps: [
          { name: 'extract', job: extract },
          { name: 'load', job: load, needs: { extract: 'succeeded' } },
        ],
        paramPaths: { region: 'item' },
        result: 'load',
      },
    };
    const report = patient(`cp "$SYNOD_RESULTS/each" ${this.reportFile}`);
    return {
      workflow: {
        steps: [
          { name: 'each', job: region, items: ['eu', 'us'] },
          { name: 'report', job: report, needs: { each: 'succeeded' } },
        ],
      },
    };
  }
}
