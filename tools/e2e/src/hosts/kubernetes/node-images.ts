import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BASE_IMAGE, buildImage, buildImages, imageOf } from '../../harness/images.js';
import { BUSYBOX_IMAGE, TestPodman } from '../../harness/podman.js';
import { outputOf } from '../guest.js';

/** The image whose process holds the namespaces of each pod. */
export const PAUSE_IMAGE = 'localhost/pause:test';
/** An image without a shell or a C library. Its only file is the static program `awk`. */
export const BARE_IMAGE = 'localhost/bare:test';
/** BusyBox with the `STOPSIGNAL` of Postgres' image. */
export const SIGINT_IMAGE = 'localhost/sigint:test';
/** BusyBox with a `USER`, whose id is 65534. */
export const NOBODY_IMAGE = 'localhost/nobody:test';

const CHART_TARGETS = ['coordinator', 'worker-agent', 'cli'] as const;

/**
 * Fills `directory` with the `deploy` folder of an earlier commit, and with a build context for its Dockerfile. The
 * commit's programs are built already, so the context's bundler does nothing.
 */
export async function unpackRelease(commit: string, directory: string): Promise<void> {
  const apps = await outputOf(process.execPath, ['tools/fetch/earlier.mjs', commit]);
  cpSync(apps, join(directory, 'dist/apps'), { recursive: true });
  await outputOf('sh', ['-c', 'git archive "$1" deploy LICENSE | tar -x -C "$2"', 'sh', commit, directory]);
  mkdirSync(join(directory, 'tools/build'), { recursive: true });
  // The Dockerfile of 0.8 runs the first of these, and later ones run the second.
  for (const bundler of ['tools/bundle.mjs', 'tools/build/bundle.mjs']) writeFileSync(join(directory, bundler), '');
}

/**
 * Writes an uncompressed archive with the pause image, the chart's images of this checkout under the tag `test`, and the
 * images whose names `buildOthers` returns.
 */
export async function saveImages(
  archive: string,
  buildOthers: (podman: TestPodman) => Promise<readonly string[]>,
): Promise<void> {
  const podman = await TestPodman.start();
  try {
    await podman.addImage(PAUSE_IMAGE, 'ENTRYPOINT ["sleep", "365d"]', 'USER 65535:65535');
    await buildImages(podman, CHART_TARGETS);
    const images = [PAUSE_IMAGE, ...CHART_TARGETS.map((target) => imageOf(target)), ...(await buildOthers(podman))];
    await podman.podman('save', '--multi-image-archive', `--output=${archive}`, ...images);
  } finally {
    await podman.stop();
  }
}

/** Builds the chart's images of the release that {@link unpackRelease} has unpacked, under the tag `released`. */
export async function buildReleaseImages(podman: TestPodman, release: string): Promise<string[]> {
  for (const target of CHART_TARGETS) {
    await buildImage(podman, [
      `--file=${join(release, 'deploy/Dockerfile')}`,
      `--build-arg=BASE_IMAGE=${BASE_IMAGE}`,
      `--build-arg=BUSYBOX_IMAGE=${BUSYBOX_IMAGE}`,
      `--target=${target}`,
      `--tag=${imageOf(target, 'released')}`,
      release,
    ]);
  }
  return CHART_TARGETS.map((target) => imageOf(target, 'released'));
}

/** Builds the images for jobs, and returns their names. */
export async function buildJobImages(podman: TestPodman): Promise<string[]> {
  const context = join(podman.directory, 'bare');
  mkdirSync(context);
  writeFileSync(join(context, 'Dockerfile'), `FROM scratch\nCOPY --from=${BUSYBOX_IMAGE} /bin/busybox /bin/awk\n`);
  await buildImage(podman, [`--tag=${BARE_IMAGE}`, context]);
  await podman.addImage(SIGINT_IMAGE, 'STOPSIGNAL SIGINT');
  await podman.addImage(NOBODY_IMAGE, 'USER 65534:65534');
  return [BUSYBOX_IMAGE, BARE_IMAGE, SIGINT_IMAGE, NOBODY_IMAGE];
}

/**
 * Unpacks an archive's images into a guest's file system, with the guest's own containerd. That runs no container here,
 * and ends with its namespaces.
 */
export async function loadImages(archive: string, tree: string): Promise<void> {
  const script = `
    mount -t tmpfs tmpfs "$2/run"
    mount -t proc proc "$2/proc"
    printf 'version = 2\\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]' > "$2/run/import.toml"
    chroot "$2" containerd --config /run/import.toml &
    chroot "$2" ctr --connect-timeout 2m --namespace k8s.io images import - < "$1"
    kill $!
    wait`;
  await outputOf('unshare', ['--mount', '--net', '--pid', '--kill-child', 'sh', '-ec', script, 'sh', archive, tree]);
}
