import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileText, temporaryFolder } from '../platform/process.spec-support.js';
import type { ContainerOrder } from '../protocol/container-order.js';

export const DIGEST = `sha256:${'d'.repeat(64)}`;

/**
 * A shell script that answers like Podman's client for one container. The container is only a file, so it behaves like
 * one on a remote engine: it has no process on this host, and ends only when the engine is asked to end it.
 */
export class FakeEngine {
  readonly directory = temporaryFolder();
  readonly path = join(this.directory, 'podman');

  constructor() {
    const script = `#!/bin/sh
cd '${this.directory}'
# A trial container starts unless the file "broken" names a part of its arguments.
case "$*" in *synod-trial*)
  case $1 in
    image) echo '[{"Id":"empty"}]' ;;
    create) echo "$*" > trial ;;
    container) if grep -qsFf broken trial; then echo '{"Status":"created"}'; else echo '{"Status":"exited"}'; fi ;;
    start) echo 'Error: the host is broken' >&2 ;;
  esac
  exit ;;
esac
# If the tests don't run as root, the attempt looks for its user in the image.
case "$*" in *synod-passwd*) echo 'Error: no such container' >&2; exit 125 ;; esac
echo "$1" >> calls
[ ! -e "before-$1" ] || . "./before-$1"
case $1 in
  info) echo '{"host":{}}' ;;
  image)
    [ -e image ] || { echo 'Error: image not known' >&2; exit 125; }
    echo '[{"Id":"abc","RepoDigests":["docker.io/library/app@${DIGEST}"],"Config":{}}]' ;;
  inspect) echo '[]' ;;
  pull) echo 'Copying blob'; : > image ;;
  create) printf '%s\\n' "$@" > arguments; cat > variables; env > environment; echo created > state ;;
  start) echo running > state; while grep -qs running state; do sleep 0.02; done ;;
  container)
    [ -e state ] || { echo 'Error: no such container' >&2; exit 125; }
    echo "{\\"Status\\":\\"$(cat state)\\",\\"ExitCode\\":$(cat status || echo 0),\\"FinishedAt\\":\\"$(cat finished || echo 2020-01-01T00:00:00Z)\\"}" ;;
  events) cat events ;;
  kill) echo 143 > status; echo exited > state ;;
  rm) rm -f state ;;
esac
`;
    writeFileSync(this.path, script, { mode: 0o755 });
  }

  /** The subcommands that have been called, in order. */
  get calls(): string[] {
    return this.read('calls').split('\n').filter(Boolean);
  }

  get hasContainer(): boolean {
    return this.read('state') !== '';
  }

  /** Runs shell commands before each call of the subcommand. They can `exit` to replace it. */
  before(subcommand: string, commands: string): void {
    this.write(`before-${subcommand}`, commands);
  }

  /** Makes the subcommand hang until the returned function is called. */
  hold(subcommand: string): () => void {
    this.before(subcommand, `until [ -e release-${subcommand} ] || [ ! -e podman ]; do sleep 0.02; done`);
    return () => this.write(`release-${subcommand}`, '');
  }

  /** Makes the container exit with this status as soon as it starts. */
  exitsWith(status: number): void {
    this.before('start', `echo ${status} > status; echo exited > state; exit ${status}`);
  }

  read(name: string): string {
    return fileText(join(this.directory, name));
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text);
  }

  order(rest: Partial<ContainerOrder> = {}): ContainerOrder {
    return {
      engine: { kind: 'podman', path: this.path, rootless: false, limits: ['memory', 'cpu', 'pids'] },
      image: 'app:1',
      pull: 'missing',
      pullTimeoutMs: 600_000,
      mounts: [],
      allowMounts: [],
      gpus: [],
      labels: {},
      ...rest,
    };
  }
}
