import type { ComponentChildren as Children } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { isCutOff } from '../api/coordinators.js';
import type { Live } from '../live/use-live.js';
import { Breadcrumbs, type Crumb } from './breadcrumbs.js';
import { Copyable } from './copyable.js';

interface Titled {
  readonly title: string;
  readonly actions?: Children;
  readonly children: Children;
}

interface PageProps extends Titled {
  readonly badge?: Children;
  /** The pages above this page, outermost first. */
  readonly crumbs?: readonly Crumb[] | undefined;
  /** An id to show below the title, with a button that copies it. */
  readonly id?: string | undefined;
}

let isFirstPage = true;

/** The frame of a page. The heading takes the focus after navigation, so that screen readers announce the new page. */
export function Page({ title, badge, crumbs, id, actions, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    document.title = `${title} · Synod`;
  }, [title]);
  useLayoutEffect(() => {
    if (!isFirstPage) heading.current?.focus({ preventScroll: true });
    isFirstPage = false;
  }, []);
  return (
    <>
      <div class="page-header">
        {crumbs && <Breadcrumbs crumbs={crumbs} />}
        <div class="row spread">
          <div>
            <div class="row">
              <h1 ref={heading} tabIndex={-1}>
                {title}
              </h1>
              <span role="status">{badge}</span>
            </div>
            {id && (
              <p class="muted">
                <Copyable text={id} />
              </p>
            )}
          </div>
          <div class="row">{actions}</div>
        </div>
      </div>
      {children}
    </>
  );
}

export function Card({ title, actions, children }: Titled) {
  const id = useId();
  return (
    <section class="card stack" aria-labelledby={id}>
      <div class="row spread">
        <h2 id={id}>{title}</h2>
        {actions && <div class="row">{actions}</div>}
      </div>
      {children}
    </section>
  );
}

export function Failure({ text }: { text: string | undefined }) {
  return text === undefined ? null : (
    <p class="note bad" role="alert">
      {text}
    </p>
  );
}

export function Loaded<Data>({
  from: { data, error },
  children,
}: {
  from: Live<Data>;
  children: (data: Data) => Children;
}) {
  if (data === undefined)
    return error === undefined ? (
      <p class="empty" aria-busy="true">
        Loading…
      </p>
    ) : (
      <Failure text={error} />
    );
  return (
    <>
      {error !== undefined && !isCutOff.value && <p class="note warn">This may be old. {error}</p>}
      {children(data)}
    </>
  );
}

/** A list of names and values that omits empty values. The `figures` variant shows them large and side by side. */
export function Facts({
  of,
  variant = 'facts',
}: {
  of: Readonly<Record<string, Children>>;
  variant?: 'facts' | 'figures';
}) {
  return (
    <dl class={variant}>
      {Object.entries(of)
        .filter(([, value]) => Boolean(value))
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
