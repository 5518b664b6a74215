import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import { LEASE_TARGET, RECORD_FILE } from '../shared/containers/container-record.js';
import type { AttemptProcess } from '../shared/protocol/guard-protocol.js';
import { isRootWithoutPtrace } from '../shared/platform/environments.js';
import { messageOf } from '../shared/platform/platform.js';
import { familyMark } from '../shared/execution/process-family.js';
import { signalGroup } from '../shared/platform/process-table.js';

/** An attempt that must be killed at `untilMs`, by the host's monotonic clock. */
export interface WatchedLease {
  readonly untilMs: number;
  /**
   * The attempt's process, or null while it is still starting. While it is null, the watchdog finds the attempt's
   * processes by a marker variable in their environment.
   */
  readonly process: AttemptProcess | null;
  /** The directory that holds the attempt's files. */
  readonly root: string;
}

/**
 * Kills attempts whose lease has expired. It is a fallback for when the guard, the process that normally kills them, is
 * dead or frozen.
 */
export interface LeaseWatch {
  /**
   * Starts watching the lease of an attempt that is about to start. This is synchronous, so that the lease is enforced
   * even if the guard process dies right after starting the command.
   */
  add(lease: WatchedLease): void;
  /** Replaces the list of attempts that are to be killed when their leases expire. */
  watch(leases: readonly WatchedLease[]): void;
}

/**
 * How long after a lease expires the watchdog kills the attempt. The delay lets the guard process act first, which is
 * better because the guard also reports how the attempt ended.
 */
const WATCHDOG_DELAY_MS = 100;

/** How long outdated lines may stay in the file of lease deadlines. The changes of this period share one rewrite. */
const TIDY_DELAY_MS = 100;

/**
 * The watchdog's shell script, which kills attempts whose lease has expired. It checks every second, and at each
 * expiry. For each such attempt it sends SIGKILL to:
 * - the attempt's cgroup;
 * - the command's process group, unless the pid has been reused;
 * - every process that has the attempt's marker variable in its environment. If the second argument is `true`, each
 *   environment is also read as its owner, which root needs without CAP_SYS_PTRACE.
 *
 * For a container, the command's process is the container's first process. The script also removes the container's
 * lease directory (see `ContainerRecord`), and asks the engine to remove the container without waiting for an answer.
 * If no process was recorded, it kills those that have the lease directory mounted.
 *
 * An attempt that has an `ended.json` is spared, because its daemons may keep running. The file of deadlines still
 * lists such an attempt if the guard died or froze before it removed the line.
 *
 * The script exits after a minute without valid leases. Times are in hundredths of a second since boot, as in
 * /proc/uptime.
 */
const SCRIPT = `
as_owners=$2
marked() { # mark
  grep -lzxF -- "$1" /proc/[0-9]*/environ
  [ "$as_owners" = true ] || return
  for owner in $(stat -c %u:%g /proc/[0-9]* | sort -u); do
    timeout -s KILL 1 env -i PATH="$PATH" setpriv --reuid="\${owner%:*}" --regid="\${owner#*:}" --clear-groups \\
      grep -lzxF -- "$1" /proc/[0-9]*/environ
  done
}
remove() { # engine, container; a removal can fail while the engine is still handling the container's death
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    "$1" rm --force --volumes -- "$2"
    "$1" container inspect -- "$2" || return
    sleep 1
  done
}
end() { # pid, start, control group, mark
  [ ! -e "\${4#*=}ended.json" ] || return
  [ "$3" = - ] || echo 1 > "$3/cgroup.kill"
  pid=$1 mark=$4
  if read -r stat < "/proc/$1/stat"; then
    start=$2
    set -- \${stat##*) }
    [ "$1" != Z ] && [ "\${20}" = "$start" ] && kill -s KILL -- "-$pid" && found=1
  fi
  if read -r name _ engine < "\${mark#*=}${RECORD_FILE}"; then
    rmdir "\${mark#*=}$name" && { remove "$engine" "$name" & }
    [ "$pid" = 0 ] || return
    for file in $(grep -lE "/$name(//deleted)? ${LEASE_TARGET} " /proc/[0-9]*/mountinfo); do
      pid=\${file#/proc/}
      kill -s KILL "\${pid%/mountinfo}" && found=1
    done
    return
  fi
  for file in $(marked "$mark"); do
    pid=\${file#/proc/}
    kill -s KILL "\${pid%/environ}" && found=1
  done
}
idle=0
while [ "$idle" -lt 60 ] && [ -e "$1" ]; do
  read -r now _ < /proc/uptime
  now=\${now%.*}\${now#*.} pause=100 found=0
  idle=$((idle + 1))
  while read -r until pid start cgroup mark; do
    left=$((until - now))
    if [ "$left" -le 0 ]; then end "$pid" "$start" "$cgroup" "$mark"
    else idle=0; [ "$left" -ge "$pause" ] || pause=$left
    fi
  done < "$1"
  [ "$found" = 0 ] || pause=5
  fraction=$((100 + pause % 100))
  sleep "$((pause / 100)).\${fraction#1}" || sleep 1
done
rm -f "$1"
`;

/**
 * Runs a shell script that kills attempts when their lease expires, even if the agent and its guard process are both
 * dead or frozen. The guard writes the expiry times to a file, which the script reads.
 *
 * Replacing that file is slow, so it is replaced at once only when a deadline has moved. A new attempt and its process
 * are appended, and the lines that became outdated are removed a little later.
 */
export class Watchdog implements LeaseWatch {
  readonly #table: string;
  #leases: readonly WatchedLease[] = [];
  /** The latest line of each attempt in the file, by the attempt's directory. */
  #listed = new Map<string, WatchedLease>();
  readonly #hasUptime = existsSync('/proc/uptime');
  #shell: ChildProcess | undefined;
  #tidy: CancelTimer | undefined;
  #isWriting = false;

  constructor(
    directory: string,
    readonly modules: { readonly log: Logger; readonly timers: Timers },
    readonly program = '/bin/sh',
  ) {
    this.#table = join(directory, `leases.${process.pid}`);
    // A guard of an earlier boot may have had the same pid. The pids in its file now belong to other processes.
    rmSync(this.#table, { force: true });
  }

  add(lease: WatchedLease): void {
    this.#leases = [...this.#leases, lease];
    if (this.#hasUptime) this.#append(lease);
  }

  watch(leases: readonly WatchedLease[]): void {
    const needsWrite = leases.length > 0 || this.#leases.length > 0;
    this.#leases = leases;
    if (!needsWrite || this.#isWriting || !this.#hasUptime) return;
    if (this.#shell === undefined || leases.some(({ root, untilMs }) => this.#listed.get(root)?.untilMs !== untilMs)) {
      this.#isWriting = true;
      // Defer writing the file of lease deadlines, so that all changes in this event loop turn share one write.
      setImmediate(() => this.#write());
      return;
    }
    this.#tidy ??= this.modules.timers.after(TIDY_DELAY_MS, () => this.#write());
    const started = leases.filter(({ root, process }) => this.#listed.get(root)?.process !== process);
    for (const lease of started) this.#append(lease);
  }

  stop(): void {
    this.#leases = [];
    this.#listed.clear();
    this.#cancelTidy();
    this.#shell?.removeAllListeners();
    if (this.#shell?.pid !== undefined) signalGroup(this.#shell.pid, 'SIGKILL');
    this.#shell = undefined;
    rmSync(this.#table, { force: true });
  }

  #cancelTidy(): void {
    this.#tidy?.();
    this.#tidy = undefined;
  }

  #append(lease: WatchedLease): void {
    this.#listed.set(lease.root, lease);
    this.#update(() => appendFileSync(this.#table, lineOf(lease), { mode: 0o600 }));
  }

  #write(): void {
    this.#isWriting = false;
    this.#cancelTidy();
    this.#listed = new Map(this.#leases.map((lease) => [lease.root, lease]));
    this.#update(() => {
      writeFileSync(`${this.#table}.new`, this.#leases.map(lineOf).join(''), { mode: 0o600 });
      renameSync(`${this.#table}.new`, this.#table);
    });
  }

  #update(write: () => void): void {
    try {
      write();
      this.#shell ??= this.#start();
    } catch (error) {
      // Writing the file of lease deadlines failed, for example because the disk is full. Stop the watchdog. Otherwise
      // it would read the old deadlines and kill attempts whose leases have been extended.
      this.modules.log.warn({ error: messageOf(error) }, 'no watchdog: leases are kept by this guard alone');
      this.stop();
    }
  }

  #start(): ChildProcess {
    const shell = spawn(this.program, ['-c', SCRIPT, 'synod-watchdog', this.#table, String(isRootWithoutPtrace())], {
      stdio: 'ignore',
      detached: true,
    });
    // If the watchdog's shell exits, forget it, so that a new shell is started at the worker's next heartbeat.
    shell.once('exit', () => (this.#shell = undefined));
    shell.once('error', (error) => {
      this.#shell = undefined;
      this.modules.log.warn({ error: messageOf(error) }, 'the watchdog did not start');
    });
    shell.unref();
    return shell;
  }
}

function lineOf({ untilMs, process, root }: WatchedLease): string {
  const { pid = 0, identity = '-', cgroup = '-' } = process ?? {};
  const start = identity.split('/').at(-1) ?? '';
  return `${Math.ceil((untilMs + WATCHDOG_DELAY_MS) / 10)} ${pid} ${start} ${cgroup} ${familyMark(root)}\n`;
}
