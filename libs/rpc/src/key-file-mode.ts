/** The permissions that a key file must not have: any access for other users, and more than reading for its group. */
const FORBIDDEN_BITS = 0o037;

/**
 * Says what is wrong with the mode of a file that holds a key, or returns undefined if the mode is safe. The text
 * continues a sentence about the file. The file's group may read it, because Kubernetes gives the files of a Secret to
 * root, and lets a pod read them through its `fsGroup`.
 */
export function keyFileModeProblem(mode: number): string | undefined {
  if ((mode & FORBIDDEN_BITS) === 0) return undefined;
  const octal = (mode & 0o777).toString(8).padStart(4, '0');
  return `is open to other users (mode ${octal}): chmod 600 it, or give its Kubernetes volume defaultMode: 0440`;
}
