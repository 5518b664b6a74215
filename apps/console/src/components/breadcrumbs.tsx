import { withBase } from '../api/public-url.js';

export interface Crumb {
  readonly label: string;
  /** The page's path, without the base path. */
  readonly to: string;
}

/** Links to the pages above the current page, outermost first. */
export function Breadcrumbs({ crumbs }: { crumbs: readonly Crumb[] }) {
  return (
    <nav class="breadcrumbs" aria-label="Breadcrumbs">
      <ol>
        {crumbs.map(({ label, to }) => (
          <li key={to}>
            <a href={withBase(to)}>{label}</a>
          </li>
        ))}
      </ol>
    </nav>
  );
}
