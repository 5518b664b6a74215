import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { killOnExit } from '../harness/leftovers.js';
import { runToEnd } from '../harness/processes.js';
import { createWorkDirectory, releaseWorkDirectory } from '../harness/work-directory.js';

/** Ends a boot or a script that hangs. An emulated guest is too slow for `HANG_LIMIT_MS`. */
const GUEST_HANG_LIMIT_MS = 20 * 60_000;
/** The size of the sparse disk through which `copy` passes a file. */
const TRANSFER_DISK_BYTES = 2 ** 30;
/** All options after the console only save time under emulation. */
const KERNEL_OPTIONS =
  'root=/dev/vda rw panic=-1 console=ttyS0 quiet mitigations=off norandmaps nokaslr cryptomgr.notests init_on_alloc=0 no_timer_check';
const KVM = ['-accel', 'kvm', '-cpu', 'host'];
/** With `-icount`, the guest's clock counts instructions, so time limits in the guest don't notice the emulation. */
const EMULATION = ['-accel', 'tcg', '-cpu', 'qemu64', '-icount', 'shift=0,sleep=on'];

export interface GuestOptions {
  readonly hostName: string;
  /** Debian packages besides systemd and curl. Each list has a root file system of its own in the cache. */
  readonly packages?: readonly string[];
  /** Maps paths in the guest to the files or folders of this machine that are copied there. */
  readonly files?: Readonly<Record<string, string>>;
  /** Changes the guest's file system while it is still a folder on this machine, where nothing is emulated. */
  readonly prepare?: (tree: string) => Promise<void>;
  /** Default: 4. */
  readonly diskGiB?: number;
  /** Default: 2048. */
  readonly memoryMiB?: number;
  /** The path of a Unix socket that qemu creates. It leads to the guest's `/dev/vport*`, of the module virtio_console. */
  readonly channel?: string;
}

/** What tools/fetch/guest.mjs prints. */
interface Image {
  readonly qemu: readonly string[];
  readonly root: string;
}

interface Machine {
  readonly qemu: ChildProcessWithoutNullStreams;
  readonly answers: AsyncIterator<string>;
  readonly exited: Promise<unknown>;
}

/**
 * A Debian virtual machine with real systemd and control groups v2. It has one processor and no network card, and takes
 * commands over a serial line. Wait for each call before you make the next.
 */
export class Guest {
  /** Holds the guest's disk and `console.log`. */
  readonly directory = createWorkDirectory('synod-e2e-guest-');
  private machine: Machine | undefined;

  private constructor(
    private readonly options: GuestOptions,
    private readonly image: Image,
  ) {}

  /** Creates a new disk, and boots from it. */
  static async start(options: GuestOptions): Promise<Guest> {
    const image = await outputOf(process.execPath, ['tools/fetch/guest.mjs', ...(options.packages ?? [])]);
    const guest = new Guest(options, JSON.parse(image) as Image);
    await guest.createDisks();
    await guest.boot();
    return guest;
  }

  /** Runs a bash script as root in `/root`, and returns its stdout. Rejects at the first command that fails. */
  async run(script: string): Promise<string> {
    this.send(script);
    const answer = await this.nextLine();
    if (answer === undefined) throw new Error(`the guest stopped during:\n${script}`);
    const [status, ...streams] = answer.split(' ');
    const [stdout = '', stderr = ''] = streams.map((stream) => Buffer.from(stream, 'base64').toString());
    if (status !== '0') throw new Error(`status ${String(status)} in the guest:\n${script}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Repeats a shell command until it succeeds, and returns its last stdout. The limit is on the guest's own clock. */
  until(command: string, limitSeconds = 180): Promise<string> {
    return this.run(`
      until output=$(${command}); do
        if ((SECONDS > ${String(limitSeconds)})); then echo "timed out: $output"; exit 1; fi
        sleep 1
      done
      printf %s "$output"`);
  }

  /** Copies a file of this machine into the running guest. For large files, `GuestOptions.files` is faster. */
  copy(source: string, path: string): Promise<void> {
    return this.write(path, readFileSync(source));
  }

  /** Writes a file in the running guest, and creates its folder. */
  async write(path: string, content: string | Buffer): Promise<void> {
    writeFileSync(join(this.directory, 'transfer.img'), content, { flag: 'r+' });
    const bytes = String(Buffer.byteLength(content));
    await this.run(`mkdir -p '${dirname(path)}'; blockdev --flushbufs /dev/vdb; head -c ${bytes} /dev/vdb > '${path}'`);
  }

  /** Lets systemd shut the guest down, and boots it again. */
  async reboot(): Promise<void> {
    this.send('systemctl reboot');
    // The guest may answer the command before qemu exits.
    while ((await this.nextLine()) !== undefined);
    await this.running().exited;
    await this.boot();
  }

  /** Stops the guest at once. Whatever its kernel has not written to the disk is lost. */
  async cutPower(): Promise<void> {
    this.machine?.qemu.kill('SIGKILL');
    await this.machine?.exited;
    this.machine = undefined;
  }

  /** Switches the guest on, and resolves when it takes commands. Its other services may still be starting. */
  async boot(): Promise<void> {
    const [program = '', ...args] = [...this.image.qemu, ...this.qemuOptions()];
    const qemu = spawn(program, args, { cwd: this.directory });
    killOnExit(qemu);
    createInterface(qemu.stderr).on('line', (line) => {
      process.stderr.write(`${line}\n`);
      if (!line.startsWith('KVM internal error')) return;
      // After this error, qemu only pauses the guest, so the test would hang.
      process.stderr.write("This machine's KVM can't run the guest: set SYNOD_E2E_EMULATE=true.\n");
      qemu.kill('SIGKILL');
    });
    // A guest that has stopped is reported when its answer is read.
    qemu.stdin.on('error', () => undefined);
    this.machine = { qemu, answers: createInterface(qemu.stdout)[Symbol.asyncIterator](), exited: once(qemu, 'exit') };
    if ((await this.nextLine()) === undefined) {
      throw new Error(`the guest did not boot: see console.log in ${this.directory}`);
    }
  }

  async close(): Promise<void> {
    await this.cutPower();
    releaseWorkDirectory(this.directory);
  }

  private async createDisks(): Promise<void> {
    const { hostName, files = {}, diskGiB = 4 } = this.options;
    const tree = join(this.directory, 'tree');
    await outputOf('cp', ['--archive', this.image.root, tree]);
    writeFileSync(join(tree, 'etc/hostname'), `${hostName}\n`);
    writeFileSync(join(tree, 'etc/hosts'), `127.0.0.1 localhost\n127.0.1.1 ${hostName}\n`);
    for (const [path, source] of Object.entries(files)) {
      mkdirSync(dirname(join(tree, path)), { recursive: true });
      await outputOf('cp', ['--recursive', '-H', '--no-target-directory', source, join(tree, path)]);
    }
    await this.options.prepare?.(tree);
    await outputOf('mke2fs', ['-t', 'ext4', '-d', tree, join(this.directory, 'disk.img'), `${String(diskGiB)}G`]);
    rmSync(tree, { recursive: true });

    const transferDisk = join(this.directory, 'transfer.img');
    writeFileSync(transferDisk, '');
    truncateSync(transferDisk, TRANSFER_DISK_BYTES);
  }

  private qemuOptions(): string[] {
    return [
      usesKvm() ? KVM : EMULATION,
      ['-m', String(this.options.memoryMiB ?? 2048)],
      ['-nodefaults', '-no-reboot', '-display', 'none', '-nic', 'none'],
      ['-kernel', join(this.image.root, 'boot/vmlinuz'), '-append', KERNEL_OPTIONS],
      ['-initrd', join(this.image.root, 'boot/initrd')],
      // This machine need not flush the disks, because its page cache outlives the guest's power cut.
      ['-drive', 'file=disk.img,format=raw,if=virtio,cache=unsafe'],
      ['-drive', 'file=transfer.img,format=raw,if=virtio,cache=unsafe'],
      ['-chardev', 'file,id=console,path=console.log,append=on', '-serial', 'chardev:console'],
      ['-serial', 'stdio'],
      this.options.channel === undefined ? [] : channelOptions(this.options.channel),
    ].flat();
  }

  private running(): Machine {
    if (this.machine === undefined) throw new Error('the guest is switched off');
    return this.machine;
  }

  /** Sends a script to tools/fetch/guest/serial-shell. */
  private send(script: string): void {
    this.running().qemu.stdin.write(`${Buffer.from(script).toString('base64')}\n`);
  }

  /** Returns the next line from the guest's shell, or undefined if qemu has exited. Kills a guest that hangs. */
  private async nextLine(): Promise<string | undefined> {
    const { qemu, answers } = this.running();
    const timer = setTimeout(() => qemu.kill('SIGKILL'), GUEST_HANG_LIMIT_MS);
    const next = await answers.next();
    clearTimeout(timer);
    if (qemu.killed) throw new Error(`the guest did not answer within ${String(GUEST_HANG_LIMIT_MS)} ms`);
    return next.done === true ? undefined : next.value;
  }
}

function channelOptions(socket: string): string[] {
  return [
    ['-chardev', `socket,id=channel,path=${socket},server=on,wait=off`],
    ['-device', 'virtio-serial'],
    ['-device', 'virtserialport,chardev=channel'],
  ].flat();
}

function usesKvm(): boolean {
  if (process.env['SYNOD_E2E_EMULATE'] === 'true') return false;
  try {
    closeSync(openSync('/dev/kvm', 'r+'));
    return true;
  } catch {
    return false;
  }
}

/** Runs a program on this machine, in the repository's root, and returns its trimmed stdout. Rejects if it fails. */
export async function outputOf(program: string, args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await runToEnd(program, args);
  if (status !== 0) throw new Error(`${[program, ...args].join(' ')} failed:\n${stdout}${stderr}`);
  return stdout.trim();
}
