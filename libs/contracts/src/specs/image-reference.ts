// An image reference is [REGISTRY[:PORT]/]PATH[:TAG][@DIGEST], as Docker and Podman read it. A valid reference starts
// with a letter, a digit or "[", so a container engine can never take it for a flag.

const NAME_MAX_CHARACTERS = 255;
const REFERENCE_MAX_CHARACTERS = 600;

const HOST_LABEL = /^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$/;
const IPV6_HOST = /^\[[A-Fa-f0-9:]+\]$/;
const PATH_COMPONENT = /^[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^(sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$/;

/** Podman reads these prefixes as the place to get an image from, such as a file or directory on the worker's host. */
const TRANSPORT =
  /^(containers-storage|dir|docker-archive|docker-daemon|oci|oci-archive|ostree|sif|tarball):|^[a-z][a-z0-9+-]*:\/\//;

export function isImageDigest(text: string): boolean {
  return text !== '' && DIGEST.test(text);
}

/** Returns what is wrong with an image reference, as the rest of a sentence about it, or undefined if it is valid. */
export function imageReferenceProblem(reference: string): string | undefined {
  if (reference.length > REFERENCE_MAX_CHARACTERS) return `is longer than ${REFERENCE_MAX_CHARACTERS} characters`;
  const transport = TRANSPORT.exec(reference)?.[0];
  if (transport !== undefined) return `starts with ${transport}, but only the name of an image is allowed`;
  const [tagged, digest] = splitAt(reference, reference.indexOf('@'));
  const tagAt = tagged.lastIndexOf(':');
  const [name, tag] = splitAt(tagged, tagAt > tagged.lastIndexOf('/') ? tagAt : -1);
  const problem = nameProblem(name);
  if (problem !== undefined) return problem;
  if (tag !== undefined && !TAG.test(tag))
    return 'has a bad tag: after ":", give 1 to 128 letters, digits, "_", "." or "-"';
  if (digest !== undefined && !DIGEST.test(digest)) {
    return 'has a bad digest: after "@", give "sha256:" and 64 lower-case hexadecimal digits';
  }
  return undefined;
}

function splitAt(text: string, index: number): readonly [string, string | undefined] {
  return index < 0 ? [text, undefined] : [text.slice(0, index), text.slice(index + 1)];
}

function nameProblem(name: string): string | undefined {
  if (name.length > NAME_MAX_CHARACTERS) return `has a name of more than ${NAME_MAX_CHARACTERS} characters`;
  const components = name.split('/');
  if (components.length > 1 && isRegistry(components[0] ?? '')) components.shift();
  if (components.every((component) => PATH_COMPONENT.test(component))) return undefined;
  if (components.every((component) => PATH_COMPONENT.test(component.toLowerCase()))) {
    return 'has capital letters in its name: write the name in lower case';
  }
  return 'is not the name of an image, such as python:3.13-slim or ghcr.io/acme/etl:1.4';
}

function isRegistry(component: string): boolean {
  const host = component.replace(/:\d{1,5}$/, '');
  return IPV6_HOST.test(host) || host.split('.').every((label) => HOST_LABEL.test(label));
}
