import { join } from 'node:path';
import { CliError } from '../errors/failure.js';
import { awaitLeftovers, checkConsul, checkPorts, mainOf } from './checks.js';
import { Child } from './child.js';
import { DevFiles } from './files.js';
import { Listing } from './listing.js';
import { planCluster, type DevOptions, type DevRole, type PlannedProcess } from './plan.js';
import type { ClusterProbe } from './probe.js';

/** After this long, the user is told that the coordinators are still starting. */
const SLOW_START_MS = 30_000;
/** How long to wait for a leader and the other processes, once the coordinators have loaded their state. */
const START_TIMEOUT_MS = 60_000;
/**
 * The shutdown order, with a deadline per role. Agents stop first, so that they can still report to the coordinators.
 */
const STOP_STAGES: readonly { readonly role: DevRole; readonly deadlineMs: number }[] = [
  { role: 'worker-agent', deadlineMs: 8_000 },
  { role: 'registry', deadlineMs: 3_000 },
  { role: 'coordinator', deadlineMs: 6_000 },
];
/** How long to wait for processes left over from a killed `synod dev` to exit. Agents first have to stop their jobs. */
const LEFTOVERS_MS = 10_000;
const FIRST_RESTART_MS = 500;
const LONGEST_RESTART_MS = 10_000;
/** A process that ran for at least this long has its restart backoff reset. */
const STABLE_AFTER_MS = 30_000;
/** How a coordinator ends if its log is gone, or if the other members refuse its data directory. */
const DATA_LOST_END = 'exit status 3';

export interface DevModules {
  /** The directory that holds the apps' bundles, one folder per app. */
  readonly appsDir: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly probe: ClusterProbe;
  /** How long to wait for processes left over from a killed `synod dev` to exit. Default: 10,000 ms. */
  readonly leftoversMs?: number;
  /** Prints a warning for the user. */
  readonly note: (line: string) => void;
}

interface Member {
  readonly plan: PlannedProcess;
  child: Child;
  startedAtMs: number;
  restartMs: number;
  restartTimer?: NodeJS.Timeout;
}

/** Starts, supervises and stops the local processes of `synod dev`. */
export class DevCluster {
  readonly processes: readonly PlannedProcess[];
  private readonly files: DevFiles;
  private readonly listing: Listing;
  private readonly members: Member[] = [];
  private readonly ending = new AbortController();
  private locked = false;
  private ready = false;

  constructor(
    private readonly options: DevOptions & { readonly restart: boolean },
    private readonly modules: DevModules,
  ) {
    this.processes = planCluster(options);
    this.files = new DevFiles(options.data);
    this.listing = new Listing(options, this.processes, modules);
  }

  /** The coordinators' gRPC addresses. */
  get addresses(): readonly string[] {
    return this.processes.filter(({ role }) => role === 'coordinator').map(({ address }) => address);
  }

  /** The token for the console's link. Undefined in an open cluster. */
  get consoleToken(): string | undefined {
    return this.listing.consoleToken;
  }

  /** Resolves when the cluster is ready for jobs. On failure, stops every process that was started. */
  async start(): Promise<void> {
    try {
      const mains = this.processes.map((process) => mainOf(process, this.modules.appsDir));
      this.files.lock();
      this.locked = true;
      await awaitLeftovers(this.files, this.modules.leftoversMs ?? LEFTOVERS_MS, this.ending.signal);
      this.files.checkShape(this.options);
      await Promise.all([checkPorts(this.options), checkConsul(this.options)]);
      this.files.recordShape(this.options);
      this.files.ensureIgnored();
      this.files.ensureKeys(this.options);
      if (this.ending.signal.aborted) return;
      this.listing.publish();
      this.processes.forEach((plan, index) => this.members.push(this.spawn(plan, mains[index] ?? '')));
      this.writeList();
      await this.awaitReady();
      this.ready = true;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  private spawn(plan: PlannedProcess, main: string): Member {
    const start = () => {
      const { id, args } = plan;
      const logFile = this.files.logFile(id);
      return new Child({ id, main, args, logFile, env: this.modules.env, addresses: this.addresses });
    };
    const member: Member = { plan, child: start(), startedAtMs: Date.now(), restartMs: FIRST_RESTART_MS };
    const watch = (child: Child) => {
      this.listing.follow(plan.id, child);
      void child.ended.then((end) => {
        if (this.ready && !this.ending.signal.aborted)
          this.died(member, end, () => {
            member.child = start();
            member.startedAtMs = Date.now();
            this.writeList();
            watch(member.child);
            this.modules.note(`${plan.role} ${plan.id} runs again (pid ${member.child.pid})`);
          });
      });
    };
    watch(member.child);
    return member;
  }

  private died(member: Member, end: string, startAgain: () => void): void {
    const { plan, child } = member;
    const log = `its log: ${this.files.logFile(plan.id)}`;
    // A coordinator that has lost its data can't come back by itself, and a lone one might found an empty cluster.
    if (plan.role === 'coordinator' && end === DATA_LOST_END) {
      this.modules.note(`${plan.role} ${plan.id} (pid ${child.pid}) has lost its data and stays down: ${end}; ${log}`);
      return;
    }
    if (!this.options.restart) {
      this.modules.note(`${plan.role} ${plan.id} (pid ${child.pid}) has ended: ${end}; ${log}`);
      return;
    }
    if (Date.now() - member.startedAtMs > STABLE_AFTER_MS) member.restartMs = FIRST_RESTART_MS;
    const pauseMs = member.restartMs;
    member.restartMs = Math.min(LONGEST_RESTART_MS, pauseMs * 2);
    this.modules.note(`${plan.role} ${plan.id} (pid ${child.pid}) has ended: ${end}; again in ${pauseMs} ms; ${log}`);
    member.restartTimer = setTimeout(startAgain, pauseMs);
  }

  private async awaitReady(): Promise<void> {
    const timeout = new AbortController();
    let timer = setTimeout(() => this.noteSlowStart(), SLOW_START_MS);
    const signal = AbortSignal.any([timeout.signal, this.ending.signal]);
    const aborted = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
    const failed = Promise.race(this.members.map(({ child }) => child.ready.then(() => aborted)));
    try {
      // Loading millions of jobs takes minutes, so that has no time limit.
      const coordinators = this.members.filter(({ plan }) => plan.role === 'coordinator');
      await Promise.race([Promise.all(coordinators.map(({ child }) => child.ready)), failed, aborted]);
      clearTimeout(timer);
      timer = setTimeout(() => timeout.abort(), START_TIMEOUT_MS);
      await Promise.race([this.usable(signal), failed, aborted]);
      if (!timeout.signal.aborted) return;
      const silent = await this.notReadyYet();
      const what = silent.length > 0 ? `${silent.join(', ')} did not get ready` : 'no leader serves';
      throw new CliError(
        'notReady',
        `${what} within ${START_TIMEOUT_MS / 1_000} s; see the logs in ${this.options.data}/logs`,
      );
    } finally {
      clearTimeout(timer);
      // Stop the probe if it is still polling.
      timeout.abort();
    }
  }

  private noteSlowStart(): void {
    this.modules.note(
      `the coordinators are still starting, which takes minutes with millions of jobs; their logs are in ${this.options.data}/logs`,
    );
  }

  private async usable(signal: AbortSignal): Promise<void> {
    await Promise.all(this.members.map(({ child }) => child.ready));
    const of = (role: DevRole) => this.processes.filter((process) => process.role === role);
    await this.modules.probe(
      {
        coordinators: this.addresses,
        workerIds: of('worker-agent').map(({ id }) => id),
        firstData: join(this.options.data, of('coordinator')[0]?.id ?? ''),
        adminToken: this.files.listed().adminToken,
        access: this.options.access,
        keepToken: (token) => this.files.list(this.files.listed().processes, token),
        admitOwner: (tokens) => this.listing.admitOwner(tokens),
      },
      signal,
    );
  }

  private async notReadyYet(): Promise<string[]> {
    const open = Symbol('open');
    const states = await Promise.all(
      this.members.map(({ child }) => Promise.race([child.ready, Promise.resolve(open)])),
    );
    return this.members.filter((_, index) => states[index] === open).map(({ plan }) => plan.id);
  }

  private writeList(): void {
    this.files.list(
      this.members.map(({ plan: { role, id, address }, child: { pid } }) => ({ role, id, pid, address })),
    );
  }

  /** Stops all processes in order, and kills those that miss their deadline. Safe to call twice. */
  async stop(): Promise<void> {
    this.ending.abort();
    for (const { restartTimer } of this.members) clearTimeout(restartTimer);
    for (const { role, deadlineMs } of STOP_STAGES) {
      const stage = this.members.filter(({ plan }) => plan.role === role);
      await Promise.all(
        stage.map(async ({ plan, child }) => {
          if (!(await child.stop(deadlineMs))) this.modules.note(`${plan.id} did not stop in time and was killed`);
        }),
      );
    }
    this.listing.withdraw();
    if (this.locked && this.members.length > 0) this.files.list([]);
    if (this.locked) this.files.unlock();
    this.locked = false;
  }

  /** Kills all processes immediately. */
  kill(): void {
    for (const { child } of this.members) child.signal('SIGKILL');
  }
}
