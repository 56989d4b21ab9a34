import { useEffect, useState } from 'react';
import type { Failure, Routes } from '../api.ts';
import { hrefOf, type Query } from './location.ts';

const TOKEN_KEY = 'token';
const RETRY_MS = 2000;

export interface Read<T> {
  /** During an outage, the last one. */
  readonly value?: T | undefined;
  readonly readAtMs?: number | undefined;
  readonly failure?: Failure | undefined;
}

/** Moves the token out of the URL, so that a copied link does not contain it. The storage belongs to this port alone. */
export function takeToken(): void {
  const token = new URLSearchParams(location.hash.slice(1)).get(TOKEN_KEY);
  if (token === null) return;
  localStorage.setItem(TOKEN_KEY, token);
  history.replaceState(null, '', location.pathname + location.search);
}

/** Reads a route while the tab is visible. @param everyMs Undefined to read it once. A function must be the same in every render. */
export function useRead<R extends keyof Routes>(
  route: R,
  query: Query,
  everyMs: number | ((value: Routes[R] | undefined) => number) | undefined,
): Read<Routes[R]> {
  const url = hrefOf(`api/${route}`, query);
  const [state, setState] = useState<Read<Routes[R]> & { readonly url?: string }>({});
  useEffect(() => {
    const stop = new AbortController();
    let timer: number | undefined;
    const poll = async (): Promise<void> => {
      if (document.hidden) {
        document.addEventListener('visibilitychange', () => void poll(), { once: true, signal: stop.signal });
        return;
      }
      const read = await fetchRead<Routes[R]>(url, stop.signal);
      if (stop.signal.aborted) return;
      const isOutage = read.failure?.isOutage === true;
      setState((previous) => ({
        ...(isOutage && previous.url === url ? previous : {}),
        failure: undefined,
        ...read,
        url,
      }));
      const delayMs = typeof everyMs === 'function' ? everyMs(read.value) : everyMs;
      if (delayMs !== undefined || isOutage) timer = setTimeout(() => void poll(), delayMs ?? RETRY_MS);
    };
    void poll();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [url, everyMs]);
  return state.url === url ? state : {};
}

async function fetchRead<T>(url: string, signal: AbortSignal): Promise<Read<T>> {
  try {
    const response = await fetch(url, {
      signal,
      headers: { authorization: `Bearer ${localStorage.getItem(TOKEN_KEY)}` },
    });
    const body: unknown = await response.json();
    return response.ok ? { value: body as T, readAtMs: Date.now() } : { failure: body as Failure };
  } catch {
    return { failure: { error: 'The console does not answer. Check that its command still runs.', isOutage: true } };
  }
}
