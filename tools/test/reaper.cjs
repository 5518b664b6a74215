// Kills every process that a test run has started, however the run ends.
//
// Killing the process group is not enough, because some processes, such as jobs and `synod dev`, start their own
// sessions. So the run puts a marker into its environment, which all its descendants inherit. A separate process, the
// reaper, holds a pipe from the run. The pipe closes when the run ends, even by SIGKILL, and the reaper then looks for
// the marker in /proc.
const { spawn } = require('node:child_process');
const { randomBytes } = require('node:crypto');
const { once } = require('node:events');
const { existsSync, readdirSync, readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');

const POLL_INTERVAL_MS = 50;

/**
 * Arranges for all processes that this process starts from now on to be cleaned up. Returns a function that kills those
 * still running, and resolves when they are gone. If that function is never called, they are killed when this process
 * ends.
 */
function startReaper() {
  // The random id goes in the environment variable's name, not its value. A test run started by another test run then
  // adds its own variable instead of overwriting that of the outer run.
  const marker = `TEST_RUN_${randomBytes(8).toString('hex')}`;
  const reaper = spawn(process.execPath, [__filename, marker], {
    // The reaper must not receive the terminal's Ctrl-C.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const exited = once(reaper, 'exit');
  process.env[marker] = '1';
  return async () => {
    reaper.stdin.end();
    await exited;
  };
}

/** Reads a process's details from /proc. Returns undefined if the process has ended or belongs to another user. */
function readProcess(pid) {
  try {
    const environment = readFileSync(`/proc/${pid}/environ`, 'latin1');
    const parentPid = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))[1];
    return { pid, parentPid, environment };
  } catch {
    return undefined;
  }
}

/**
 * Finds the processes that have the environment variable `marker`, and all their descendants. A Synod job starts with a
 * clean environment and so lacks the variable. It can be found only as a descendant.
 */
function findMarked(marker) {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => readProcess(pid) ?? []);
  const found = new Set(
    processes.filter(({ environment }) => environment.includes(`${marker}=`)).map(({ pid }) => pid),
  );
  // Add all descendants of the processes found. One loop is enough, because iterating over a Set also visits the
  // entries that are added during the loop.
  for (const pid of found) {
    for (const child of processes.filter(({ parentPid }) => parentPid === pid)) found.add(child.pid);
  }
  return [...found];
}

async function killMarked(marker) {
  // A process may fork between the search and the signal, so the search repeats until it finds nothing.
  for (let pids = findMarked(marker); pids.length > 0; pids = findMarked(marker)) {
    for (const pid of pids) {
      try {
        process.kill(Number(pid), 'SIGKILL');
      } catch {
        // The process has ended since the search.
      }
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

if (require.main === module && existsSync('/proc/self/environ')) {
  process.stdin.resume().once('close', () => killMarked(process.argv[2]));
}

module.exports = { startReaper };
