import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { isFields } from '@synod/job-file';

/** A program that prints an image's configuration as JSON. It asks the registry, and pulls no layers. */
export interface ImageReader {
  readonly name: string;
  /** `image` must be a valid reference, which never looks like a flag. */
  argumentsFor(image: string, architecture: string): string[];
  /** The arguments that print the image's index. Absent if the program needs no platform to print a configuration. */
  indexArgumentsFor?(image: string): string[];
  /** Returns the configurations in the program's output, one for each platform. */
  configsIn(output: unknown): unknown[];
}

export type InstalledReader = ImageReader & { readonly file: string };

/** In the order of preference. Each is told the platform or prints all, so none chooses the platform of this host. */
const READERS: readonly ImageReader[] = [
  {
    name: 'crane',
    argumentsFor: (image, architecture) => ['config', `--platform=linux/${architecture}`, image],
    indexArgumentsFor: (image) => ['manifest', image],
    configsIn: (output) => [output],
  },
  {
    name: 'skopeo',
    argumentsFor: (image, architecture) => [
      '--override-os=linux',
      `--override-arch=${architecture}`,
      'inspect',
      '--config',
      skopeoSource(image),
    ],
    indexArgumentsFor: (image) => ['inspect', '--raw', skopeoSource(image)],
    configsIn: (output) => [output],
  },
  {
    name: 'docker',
    // `docker image inspect` would need an engine, and knows only the images that the engine has pulled.
    argumentsFor: (image) => ['buildx', 'imagetools', 'inspect', '--format={{json .Image}}', image],
    // For an image with several platforms, buildx prints a mapping from each platform to its configuration.
    configsIn: (output) => (isFields(output) && !('os' in output) ? Object.values(output) : [output]),
  },
];

/** skopeo refuses a tag beside a digest. Kubernetes ignores such a tag. */
function skopeoSource(image: string): string {
  return `docker://${image.replace(/:[^:/@]+@/, '@')}`;
}

/** Returns the first reader that is installed in the folders of a `PATH`, with its file. */
export function findImageReader(path = ''): InstalledReader | undefined {
  const folders = path.split(delimiter).filter((folder) => folder !== '');
  const extension = process.platform === 'win32' ? '.exe' : '';
  for (const reader of READERS) {
    const file = folders.map((folder) => resolve(folder, reader.name + extension)).find(isExecutable);
    if (file !== undefined) return { ...reader, file };
  }
  return undefined;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
