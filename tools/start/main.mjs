// npm start: runs a local cluster in the foreground until Ctrl-C, submits one job to it and shows the job's output.
// It uses the same two commands that a person would: `synod dev` and `synod run`.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { appMain, ensure } from '../lib/ensure.mjs';
import { ownClusterEnv } from './own-cluster.mjs';
import { whenNpmIsKilled } from '../lib/parent.mjs';
import { ROOT, readJson } from '../lib/workspace.mjs';

const HELP = `npm start -- [--exit] [options of synod dev]

Starts a cluster (a registry, 3 coordinators, 2 agents) in .synod/, runs one job on it and shows the job's output.
The cluster stays until Ctrl-C.

  --exit            stop after that job; the status is 0 if the start and the job succeeded
  --demo            fill the cluster with example jobs that keep running, in .synod-demo/
  --data DIR        where the cluster keeps its state (default .synod)
  --base-port PORT  the registry's port; coordinator i gets gRPC PORT+i and HTTP PORT+100+i (default 7400)
  …                 every other option goes to \`synod dev\`: see \`npx --no-install synod dev --help\`
`;

/** How long the cluster may take to stop before it is killed. */
const STOP_TIMEOUT_MS = 20_000;
const JOB_TIMEOUT_MS = 60_000;
const GREETING = 'echo "hello from $(hostname), job $SYNOD_JOB_ID attempt $SYNOD_ATTEMPT on worker $SYNOD_WORKER_ID"';

const passedOn = process.argv.slice(2).filter((arg) => arg !== '--exit');
// `synod dev` checks the options, so those that this script doesn't know are allowed.
const { values } = parseArgs({
  options: {
    exit: { type: 'boolean' },
    demo: { type: 'boolean' },
    data: { type: 'string' },
    'base-port': { type: 'string' },
    help: { type: 'boolean', short: 'h' },
  },
  strict: false,
});
const exitAfterJob = values.exit === true;
const print = (text) => process.stdout.write(`${text}\n`);

if (values.help) {
  process.stdout.write(HELP);
  process.exit(0);
}

const data = values.data ?? (values.demo ? '.synod-demo' : '.synod');
const basePort = Number(values['base-port'] ?? 7400);
let cluster;
let stopRequested = false;

// Keep running if the terminal closes, and ignore the write errors that follow.
process.on('SIGHUP', () => undefined);
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
whenNpmIsKilled(() => process.exit(1));
await ensure({ builds: ['cli'] });
process.exitCode = await main();

async function main() {
  cluster = startCluster();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => onSignal(signal));
  process.on('exit', () => cluster.kill('SIGKILL'));

  const started = await cluster.ready;
  if (stopRequested) return (await stop('SIGINT'), 0);
  if (!started.ok) {
    await stop('SIGTERM');
    process.stderr.write(`\nsynod: the cluster did not start: ${started.why}\n`);
    return 1;
  }
  showAddresses();

  const jobStatus = await runJob();
  if (!stopRequested && !exitAfterJob && cluster.isAlive()) {
    print(`\nThe cluster runs until Ctrl-C. In another terminal:  ${submitHint()}`);
  }
  if (exitAfterJob) {
    await stop('SIGTERM');
    return stopRequested ? 130 : jobStatus;
  }
  const { code, signal } = await cluster.exited;
  if (stopRequested) return 0;
  process.stderr.write(`\nsynod: the cluster ended by itself (${signal ?? `status ${code}`})\n`);
  return code || 1;
}

/**
 * Starts `synod dev` in its own process group. The child then gets Ctrl-C only once, forwarded by this script, and not
 * also from the terminal. The child has an IPC channel to this script, and exits when that channel closes.
 */
function startCluster() {
  const defaults = [
    ...(values.data === undefined ? ['--data', data] : []),
    ...(values['base-port'] === undefined ? ['--base-port', String(basePort)] : []),
  ];
  const child = spawn(process.execPath, [appMain('cli'), 'dev', ...defaults, ...passedOn], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    detached: true,
  });
  const exited = new Promise((resolve) => {
    child.on('error', (error) => resolve({ code: 1, signal: null, error }));
    child.on('exit', (code, signal) => resolve({ code, signal }));
  });
  const ready = new Promise((resolve) => {
    const lines = createInterface({ input: child.stdout });
    lines.on('line', (line) => {
      print(line);
      if (line.trim() === 'ready') resolve({ ok: true });
    });
    void exited.then(({ code, signal, error }) =>
      setImmediate(resolve, {
        ok: false,
        why: error?.message ?? `synod dev ended with ${signal ?? `status ${code}`}; its last messages are above`,
      }),
    );
  });
  const isAlive = () => child.exitCode === null && child.signalCode === null && child.pid !== undefined;
  const kill = (signal) => {
    if (isAlive()) signalGroup(child.pid, signal);
  };
  return { ready, exited, isAlive, kill, forward: (signal) => isAlive() && child.kill(signal) };
}

function signalGroup(pid, signal) {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

/** The first signal stops the cluster gracefully. A second signal kills it. */
function onSignal(signal) {
  if (stopRequested) return cluster.kill('SIGKILL');
  stopRequested = true;
  cluster.forward(signal === 'SIGINT' ? 'SIGINT' : 'SIGTERM');
  return undefined;
}

async function stop(signal) {
  if (!stopRequested) cluster.forward(signal);
  const timer = setTimeout(() => cluster.kill('SIGKILL'), STOP_TIMEOUT_MS);
  await cluster.exited;
  clearTimeout(timer);
}

/** The processes that `synod dev` recorded in cluster.json, or an empty list if that file is missing. */
function processes() {
  const file = join(isAbsolute(data) ? data : join(ROOT, data), 'cluster.json');
  return existsSync(file) ? (readJson(file).processes ?? []) : [];
}

function addressList() {
  const listed = processes().filter(({ role, address }) => role === 'coordinator' && address);
  if (listed.length > 0) return listed.map(({ address }) => address).join(',');
  return [1, 2, 3].map((i) => `127.0.0.1:${basePort + i}`).join(',');
}

function showAddresses() {
  const rows = processes().map(({ role, id, pid, address }) => [role, id, address ?? '-', `pid ${pid}`]);
  if (rows.length === 0) return;
  const width = (column) => Math.max(...rows.map((row) => String(row[column]).length));
  print('');
  for (const row of rows)
    print(
      `  ${row
        .map((cell, i) => String(cell).padEnd(width(i)))
        .join('  ')
        .trimEnd()}`,
    );
}

function submitHint() {
  const usual = basePort === 7400 ? '' : `SYNOD_ADDRESS=${addressList()} `;
  return `${usual}npx --no-install synod run -- echo hello`;
}

/** Runs one job with `synod run`, and resolves with the job's exit status. */
function runJob() {
  print(`\n$ synod run -- sh -c '${GREETING}'`);
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [appMain('cli'), 'run', '--', 'sh', '-c', GREETING], {
      cwd: ROOT,
      stdio: ['ignore', 'inherit', 'inherit'],
      env: ownClusterEnv(addressList()),
    });
    const end = (why) => {
      if (why !== undefined) process.stderr.write(`synod: ${why}\n`);
      child.kill('SIGKILL');
    };
    const timer = setTimeout(end, JOB_TIMEOUT_MS, `the job did not end within ${JOB_TIMEOUT_MS / 1000} s`);
    void cluster.exited.then(() => end());
    const onEnd = (status) => {
      clearTimeout(timer);
      if (!stopRequested) print(status === 0 ? '  job succeeded' : `  job ended with status ${status}`);
      resolve(status);
    };
    child.on('error', () => onEnd(1));
    child.on('exit', (code) => onEnd(code ?? 1));
  });
}
