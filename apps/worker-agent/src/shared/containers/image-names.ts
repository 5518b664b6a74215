const DEFAULT_REGISTRY = 'docker.io';

/** Podman reads names with these prefixes from the host's files or from another engine, instead of from a registry. */
const TRANSPORT = /^(containers-storage|dir|docker-archive|docker-daemon|oci|oci-archive|ostree|sif|tarball):|:\/\//;

/** Whether the engines can only take this as the name of an image in a registry. */
export function isRegistryName(image: string): boolean {
  return /^[A-Za-z0-9[][\w.:/@[\]-]*$/.test(image) && !TRANSPORT.test(image);
}

/**
 * Whether a pattern of `--allow-images` covers the image. Short names in both are completed as Docker does it. A
 * pattern without a tag or digest covers every version. `*` stands for any text without a slash, and at the end of a
 * pattern for any text.
 */
export function matchesImage(pattern: string, image: string): boolean {
  if (pattern === '*') return true;
  const expression = fullName(pattern)
    .split('*')
    .map((text) => text.replaceAll(/[^\w/]/g, '\\$&'))
    .join('[^/]*');
  const covers = new RegExp(`^${expression}${pattern.endsWith('*') ? '.*' : ''}$`);
  const name = fullName(image);
  const repository = repositoryOf(name);
  // The engines ignore the tag of a name that also has a digest, so such a tag must not satisfy a pattern.
  const [, digest] = name.split('@');
  const version = digest === undefined ? (name === repository ? `${name}:latest` : name) : `${repository}@${digest}`;
  return covers.test(repository) || covers.test(version) || fullName(pattern) === name;
}

/** Returns the digest under which a registry knows the image. An image that was built on the host has only its id. */
export function digestOf(
  name: string,
  image: { readonly id: string; readonly repoDigests: readonly string[] },
): string {
  const [, pinned] = name.split('@');
  const repository = repositoryOf(fullName(name));
  const known = image.repoDigests.find((it) => repositoryOf(fullName(it)) === repository) ?? image.repoDigests[0];
  return pinned ?? known?.split('@')[1] ?? (image.id.includes(':') ? image.id : `sha256:${image.id}`);
}

function fullName(name: string): string {
  const [first = '', ...rest] = name.split('/');
  const hasRegistry = rest.length > 0 && /[.:A-Z]|^localhost$/.test(first);
  const registry = hasRegistry ? first : DEFAULT_REGISTRY;
  const path = hasRegistry ? rest.join('/') : name;
  const isOfficial = registry === DEFAULT_REGISTRY && !path.includes('/') && path !== '*';
  return `${registry}/${isOfficial ? 'library/' : ''}${path}`;
}

function repositoryOf(name: string): string {
  return name.replace(/@.*/, '').replace(/:[^/]*$/, '');
}
