const given = document.querySelector<HTMLMetaElement>('meta[name=synod-url]')?.content ?? '';

/** The coordinator's `--console-url`, if it has one. */
export const publicUrl = given === '' ? undefined : new URL(given);

/** The path below which every coordinator serves the console and the API, such as `/synod`. Empty at the root. */
const basePath = publicUrl?.pathname.replace(/\/$/, '') ?? '';

/** Turns a path of the console or the API, such as `/jobs`, into the path that the browser has to request. */
export function withBase(path: string): string {
  return basePath + path;
}

/** The reverse of {@link withBase}. A path that lacks the base path is returned unchanged. */
export function withoutBase(path: string): string {
  if (path === basePath) return '/';
  return path.startsWith(`${basePath}/`) ? path.slice(basePath.length) : path;
}
