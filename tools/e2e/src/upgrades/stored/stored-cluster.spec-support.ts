import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as library from '@synod/client';
import * as backend from '@synod/client/bullmq';
import * as bullmq from 'bullmq';
import '../../harness/shifted-clock.cjs';
import { featureLevels } from '../../harness/earlier.js';
import { LocalCluster, ROOT, untilPasses } from '../../index.js';
import { findPython } from '../../worker-conformance/commands.js';
import { corrected } from './corrections.spec-support.js';
import { commandOutcomes } from './effects.js';
import { CLUSTERS, read, STORED_OPTIONS, UNREPORTED_OUTPUT, withVariables } from './recording.js';
import type { Reads, Recording } from './recording.js';
import { finishWorkloads } from './workloads/all-workloads.js';
import type { ByWorkload, WorkloadName } from './workloads/all-workloads.js';

const SHIFTED_CLOCK = join(ROOT, 'tools/e2e/src/harness/shifted-clock.cjs');
/** Fields that no release stores. They describe the moment of the read: the time, and which workers are free. */
const MOMENTARY = ['oldestReadyMs', 'pendingReason'];

export const CLUSTER_NAMES = readdirSync(CLUSTERS).map((file) => file.replace('.tar.gz', ''));

const python = findPython();

/** Sets the running clock of this process, and of those that it starts from now on. */
export function setClock(nowMs: number): void {
  delete process.env['SYNOD_TEST_CLOCK_OFFSET_MS'];
  process.env['SYNOD_TEST_CLOCK_OFFSET_MS'] = String(nowMs - Date.now());
}

/** A stored cluster in a temporary directory, with today's programs and libraries. */
export class StoredCluster {
  /** Files to preload into the coordinators that are started from now on. */
  preloads: readonly string[] = [];

  private constructor(
    readonly cluster: LocalCluster,
    readonly recording: Recording,
  ) {}

  /**
   * Unpacks a cluster, and starts no process. Until `stop`, this process and all that it starts have a clock that began
   * at the moment of the kill. The members get free ports, and `--initial-members` tells them that they have moved.
   */
  static async unpack(name: string, coordinators = 3): Promise<StoredCluster> {
    const cluster: LocalCluster = await LocalCluster.create({
      ...STORED_OPTIONS,
      coordinators,
      coordinatorWrapper: () => [...withVariables(cluster), preloading([SHIFTED_CLOCK, ...stored.preloads])],
      agentWrapperOf: () => [...withVariables(cluster), preloading([SHIFTED_CLOCK])],
    });
    execFileSync('tar', ['--no-same-owner', '-xzf', join(CLUSTERS, `${name}.tar.gz`)], { cwd: cluster.directory });
    const text = readFileSync(join(cluster.directory, 'recording.json'), 'utf8');
    const recording = JSON.parse(text, (key, value: unknown) =>
      MOMENTARY.includes(key) ? undefined : value,
    ) as Recording;
    setClock(recording.killedAtMs);
    const reads = corrected(recording.reads, recording.featureLevel);
    const stored: StoredCluster = new StoredCluster(cluster, { ...recording, reads });
    return stored;
  }

  async stop(): Promise<void> {
    await this.cluster.stop();
    delete process.env['SYNOD_TEST_CLOCK_OFFSET_MS'];
  }

  async start(ids = this.cluster.coordinatorIds()): Promise<void> {
    await Promise.all(ids.map((id) => this.cluster.startCoordinator(id)));
  }

  /** Starts all members, and checks all that a stored cluster must do. */
  async expectToOpenWhole(): Promise<void> {
    await this.start();
    await this.expectHighestLevel();
    // The agent is still down, so the output can only come from the coordinators' archives.
    for (const id of this.cluster.coordinatorIds()) {
      await this.expectReads(id, this.recording.reads);
      await this.expectReads(id, this.recording.output);
    }
    await this.expectJobsToFinishOnce();
    await this.expectEqualHashes();
  }

  async expectHighestLevel(): Promise<void> {
    await untilPasses('the highest feature level', async () => {
      const { members } = await this.cluster.status();
      expect(await featureLevels(this.cluster)).toEqual([members[0]?.maxFeatureLevel]);
    });
  }

  async expectEqualHashes(): Promise<void> {
    expect(new Set(await this.cluster.convergedHashes(3)).size).toBe(1);
  }

  /** Today's answers may have more fields than the release's. */
  async expectReads(id: string, expected: Reads): Promise<void> {
    expect(await read(this.cluster.httpOf(id), Object.keys(expected))).toMatchObject(expected);
  }

  /** Starts the agent on its stored directory, and checks that all work ends as it did on the release. */
  async expectJobsToFinishOnce(): Promise<void> {
    const { cluster } = this;
    const { acknowledged, unreported, stored } = this.recording;
    await cluster.startAgent('w1');
    expect(await commandOutcomes(cluster, [unreported, ...acknowledged])).toEqual([
      { jobId: unreported, state: 'succeeded', stdout: `${UNREPORTED_OUTPUT}\n`, runs: 1 },
      ...acknowledged.map((jobId) => ({ jobId, state: 'succeeded', stdout: '', runs: 1 })),
    ]);
    await this.expectOutcomes(Object.keys(stored) as WorkloadName[]);
  }

  /** Finishes these workloads, and checks that they end as they did on the release. */
  async expectOutcomes(names: readonly WorkloadName[]): Promise<void> {
    const { cluster, recording } = this;
    const pick = (all: ByWorkload) => Object.fromEntries(names.map((name) => [name, all[name]]));
    if (python === undefined && names.includes('celery')) throw new Error("Celery's stored tasks need Python");
    const installation = {
      cluster,
      library,
      bullmq: () => ({ ...bullmq, ...backend }),
      python: { path: python ?? '', folders: [] },
    };
    expect(await finishWorkloads(installation, pick(recording.stored))).toEqual(pick(recording.outcomes));
  }
}

function preloading(files: readonly string[]): string {
  return `NODE_OPTIONS=${files.map((file) => `--require "${file}"`).join(' ')}`;
}
