import { useMemo, useSyncExternalStore } from 'react';

// The URL is all the state of a view, so each view can be bookmarked, and Back works.

export type Query = Readonly<Record<string, string | number | undefined>>;

export interface Location {
  readonly view: string;
  readonly query: Readonly<Partial<Record<string, string>>>;
}

export function hrefOf(view: string, query: Query = {}): string {
  const given = Object.entries(query).flatMap(([name, value]) => (value ? [[name, String(value)]] : []));
  const search = new URLSearchParams(given).toString().replaceAll('%2F', '/');
  return search === '' ? `/${view}` : `/${view}?${search}`;
}

export function navigate(href: string, how: 'pushState' | 'replaceState' = 'pushState'): void {
  history[how](null, '', href);
  dispatchEvent(new PopStateEvent('popstate'));
}

export function useLocation(): Location {
  const href = useSyncExternalStore(subscribe, () => location.href);
  return useMemo(() => {
    const { pathname, searchParams } = new URL(href);
    return { view: pathname.slice(1) || 'ensemble', query: Object.fromEntries(searchParams) };
  }, [href]);
}

function subscribe(onChange: () => void): () => void {
  addEventListener('popstate', onChange);
  return () => removeEventListener('popstate', onChange);
}
