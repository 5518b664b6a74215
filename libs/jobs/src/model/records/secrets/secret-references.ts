// A task's `secrets` maps a variable or a header to a reference: `cluster:NAME` for a named secret, and otherwise the
// name of a file on the agent. Older coordinators refuse the first form, because no file name may contain a colon.

type References = Readonly<Record<string, string>>;

export const NAMED_SECRET_PREFIX = 'cluster:';

/** Returns the name of the named secret that a reference stands for, or undefined if it stands for a file. */
export function secretNameOf(reference: string): string | undefined {
  return reference.startsWith(NAMED_SECRET_PREFIX) ? reference.slice(NAMED_SECRET_PREFIX.length) : undefined;
}

/** Returns the names of the named secrets among the references. A name may occur several times. */
export function secretNamesIn(references: References = {}): readonly string[] {
  return Object.values(references).flatMap((reference) => secretNameOf(reference) ?? []);
}

/** Returns the references that are kept. `keeps` gets a named secret's name, or undefined for a file. */
export function filterSecrets(
  references: References | undefined,
  keeps: (name: string | undefined) => boolean,
): References {
  return Object.fromEntries(Object.entries(references ?? {}).filter(([, reference]) => keeps(secretNameOf(reference))));
}
