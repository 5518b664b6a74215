import { execFile, type ExecFileException } from 'node:child_process';
import { promisify } from 'node:util';
import { imageReferenceProblem } from '@synod/contracts';
import { isFields } from '@synod/job-file';
import type { CliIo } from '../io/io.js';
import { shortened } from '../text/shortened.js';
import { findImageReader, type ImageReader, type InstalledReader } from './image-readers.js';
import { typeErrors } from './manifest.js';

/** What an image says about the process that it starts. */
export interface ImageConfig {
  /** For example `linux/amd64`. */
  readonly platform: string;
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  readonly workingDir: string;
}

/** An image's configuration, or why it can't be read. */
export type ImageResult = ImageConfig | { readonly cause: string };

/** The fields that the import uses of the OCI image configuration. */
interface OciConfig {
  readonly os: string;
  readonly architecture: string;
  readonly config?: { readonly Entrypoint?: string[]; readonly Cmd?: string[]; readonly WorkingDir?: string };
}

/** The fields that the import uses of the OCI image index. */
interface OciIndex {
  readonly manifests?: readonly { readonly digest?: string; readonly platform?: { readonly os?: string } }[];
}

/** An index lists attestations beside its images, with this operating system. */
const ATTESTATION_OS = 'unknown';
const OCI_INDEX = { manifests: [{ digest: 'string', platform: { os: 'string' } }] };
const OCI_CONFIG = { config: { Entrypoint: ['string'], Cmd: ['string'], WorkingDir: 'string' } };
export const IMAGE_READ_TIMEOUT_MS = 60_000;
/** A configuration holds the image's history, and docker prints one for each platform. */
const MAX_OUTPUT_BYTES = 32 * 2 ** 20;
const MAX_CAUSE_CHARACTERS = 1000;
const LACKS_BUILDX = /unknown flag: --format|unknown command: docker buildx|'buildx' is not a docker command/;

/** Reads the configurations of images with a program of the user's, and so with the user's registry logins. */
export class ImageConfigs {
  private readonly results = new Map<string, ImageResult>();

  constructor(
    private readonly env: CliIo['env'],
    private readonly showProgress: (line: string) => void,
    private readonly timeoutMs = IMAGE_READ_TIMEOUT_MS,
  ) {}

  /** Asks the registry once for each image and architecture, even if that fails. */
  async get(image: string, architecture: string): Promise<ImageResult> {
    const key = `${image} ${architecture}`;
    const result = this.results.get(key) ?? (await this.read(image, architecture));
    this.results.set(key, result);
    return result;
  }

  private async read(image: string, architecture: string): Promise<ImageResult> {
    const problem = imageReferenceProblem(image);
    if (problem !== undefined) return { cause: `it ${problem}` };
    const reader = findImageReader(this.env['PATH']);
    if (reader === undefined) return { cause: 'none of crane, skopeo and docker is in the PATH; install one of them' };
    this.showProgress(`reading ${image} for linux/${architecture} with ${reader.name}`);
    try {
      return configIn(await this.printConfig(reader, image, architecture), reader, architecture);
    } catch (error) {
      return { cause: this.causeOf(error as ExecFileException, reader) };
    }
  }

  /** crane and skopeo fail for an index that lacks the platform. If that index has only one image, it is read instead. */
  private async printConfig(reader: InstalledReader, image: string, architecture: string): Promise<string> {
    try {
      return await this.run(reader, reader.argumentsFor(image, architecture));
    } catch (error) {
      if (reader.indexArgumentsFor === undefined || (error as ExecFileException).killed) throw error;
      const index = await this.run(reader, reader.indexArgumentsFor(image)).catch(() => '');
      const digest = onlyImageIn(parseWithoutNulls(index));
      if (digest === undefined) throw error;
      return this.run(reader, reader.argumentsFor(`${image.replace(/@.*/, '')}@${digest}`, architecture));
    }
  }

  /** Runs the reader, and resolves with its output. */
  private async run({ file }: InstalledReader, args: readonly string[]): Promise<string> {
    const running = promisify(execFile)(file, args, {
      env: this.env,
      maxBuffer: MAX_OUTPUT_BYTES,
      timeout: this.timeoutMs,
      killSignal: 'SIGKILL',
    });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  private causeOf({ killed, stderr = '', message }: ExecFileException, { name }: ImageReader): string {
    if (killed) return `${name} did not finish in ${this.timeoutMs / 1000} s`;
    if (LACKS_BUILDX.test(stderr)) return 'docker needs a current plugin buildx; install that, crane or skopeo';
    return `${name} failed: ${shortened(stderr.trim() || message.trim(), MAX_CAUSE_CHARACTERS)}`;
  }
}

function configIn(output: string, reader: ImageReader, architecture: string): ImageResult {
  const configs = reader
    .configsIn(parseWithoutNulls(output))
    .filter(isOciConfig)
    .filter(({ os }) => os !== ATTESTATION_OS);
  if (configs.length === 0) return { cause: `${reader.name} printed no configuration of an image` };
  // A node pulls an image that has only one platform, whatever the node's own architecture is.
  const chosen = configs.find((it) => it.os === 'linux' && (configs.length === 1 || it.architecture === architecture));
  if (chosen === undefined) return { cause: `it is only for ${[...new Set(configs.map(platformOf))].join(', ')}` };
  const { Entrypoint = [], Cmd = [], WorkingDir = '' } = chosen.config ?? {};
  return { platform: platformOf(chosen), entrypoint: Entrypoint, cmd: Cmd, workingDir: WorkingDir };
}

/** Returns the digest of an index's only image. */
function onlyImageIn(index: unknown): string | undefined {
  if (!isFields(index) || typeErrors(index, OCI_INDEX, '').length > 0) return undefined;
  const { manifests = [] } = index as OciIndex;
  const images = manifests.filter(({ platform }) => platform?.os !== ATTESTATION_OS);
  return images.length === 1 ? images[0]?.digest : undefined;
}

/** Builders write `null` for a setting that an image lacks. Returns undefined if the text is not JSON. */
function parseWithoutNulls(text: string): unknown {
  try {
    return JSON.parse(text, (_key, value: unknown) => value ?? undefined);
  } catch {
    return undefined;
  }
}

function isOciConfig(value: unknown): value is OciConfig {
  const hasPlatform = isFields(value) && typeof value['os'] === 'string' && typeof value['architecture'] === 'string';
  return hasPlatform && typeErrors(value, OCI_CONFIG, '').length === 0;
}

function platformOf({ os, architecture }: OciConfig): string {
  return `${os}/${architecture}`;
}
