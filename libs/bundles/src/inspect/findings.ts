import { listPaths } from '../errors.js';

/** Something about one path of a bundle that its sender probably doesn't intend. */
export type Finding = { readonly path: string } & (
  | { readonly kind: keyof typeof SENTENCES }
  /** `excludeFile` names the uncommitted list of patterns that hides the file from git. */
  | { readonly kind: 'hidden'; readonly excludeFile: string }
);

/** For each kind of finding, the rest of a sentence whose subject is the list of files. */
const SENTENCES = {
  trackedButIgnored: (paths) =>
    `leaves out ${paths}, which git tracks but a .gitignore matches: name what the job needs, or untrack it with git rm --cached`,
  notCheckedOut: (paths) => `leaves out ${paths}, which git tracks but this sparse checkout lacks: check that out`,
  emptySubmodule: (paths) => `sends the submodule ${paths} without its files: run git submodule update --init`,
  lfsPointer: (paths) => `sends a Git LFS pointer in place of ${paths}: run git lfs pull, or use fetch`,
  environment: (paths) =>
    `sends the virtual environment ${paths}, which works only where it was created: leave it out, and install the packages on the worker or use an image`,
  crlf: (paths) => `sends ${paths} with Windows line ends (CRLF), which break a script: save with LF`,
  byteOrderMark: (paths) =>
    `sends ${paths} with a byte-order mark (BOM), which breaks a script: save as UTF-8 without BOM`,
  notExecutable: (paths) =>
    `sends ${paths} without the executable bit, so the job can't start it: run chmod +x, or name the interpreter`,
  programIgnored: (paths) => `leaves out ${paths}, which the job starts but a .gitignore matches: name it to send it`,
  danglingLink: (paths) => `sends the link ${paths} without its target: send the target too`,
} satisfies Record<string, (paths: string) => string>;

/** Returns one text for each kind of finding. It continues a sentence, as in `--with sends …`, and says what to do. */
export function describeFindings(findings: readonly Finding[]): string[] {
  const groups = new Map<string, { readonly first: Finding; readonly paths: Set<string> }>();
  for (const finding of findings) {
    const key = finding.kind === 'hidden' ? `hidden by ${finding.excludeFile}` : finding.kind;
    const group = groups.get(key) ?? { first: finding, paths: new Set() };
    group.paths.add(finding.path);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ first, paths }) => describe(first, listPaths([...paths].sort())));
}

function describe(finding: Finding, paths: string): string {
  if (finding.kind !== 'hidden') return SENTENCES[finding.kind](paths);
  return `sends ${paths}, which ${finding.excludeFile} hides from git and may hold credentials: leave that out (inside a folder, with a .gitignore), and pass passwords as secrets`;
}
