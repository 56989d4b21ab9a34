import { useEffect, useRef, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import type { EnsembleView } from '../api.ts';
import { formatTime } from './format.ts';
import { useLocation, type Location } from './location.ts';
import { Badge, Empty, Heading, Link, type Tone } from './parts.tsx';
import { takeToken, useRead } from './use-read.ts';
import { Ensemble } from './views/ensemble.tsx';
import { History } from './views/history.tsx';
import { Recipes } from './views/recipes.tsx';
import { Sessions } from './views/sessions.tsx';
import { Search, Sizes } from './views/sizes.tsx';
import { Tenants } from './views/tenants.tsx';
import { Tree } from './views/tree.tsx';

const TABS = {
  ensemble: 'Ensemble',
  tree: 'Tree',
  recipes: 'Recipes',
  sessions: 'Sessions',
  tenants: 'Tenants',
  history: 'History',
};

const HEALTH: Record<EnsembleView['health'], readonly [Tone, label: string, sentence?: string]> = {
  serving: ['good', 'Serving'],
  degraded: ['warn', 'Degraded'],
  noQuorum: [
    'bad',
    'No quorum',
    'The ensemble has no quorum: no member serves requests. This page continues when one does.',
  ],
  unreachable: ['bad', 'Unreachable', 'No member answers. This page continues when one does.'],
};

/** Each read costs the members and the browser some milliseconds, so it is frequent only while there is something to watch. */
function ensembleIntervalMs(ensemble: EnsembleView | undefined): number {
  return ensemble?.health === 'serving' ? 3000 : 1000;
}

function Console(): ReactNode {
  const location = useLocation();
  const { value: ensemble, failure, readAtMs } = useRead('ensemble', {}, ensembleIntervalMs);
  const main = useRef<HTMLElement>(null);
  // A link that was followed is often gone, and the keyboard would start again at the top.
  useEffect(() => {
    if (document.activeElement === document.body && history.length > 2) main.current?.focus();
  }, [location]);
  const [tone, label, sentence] = failure
    ? (['bad', 'Disconnected', failure.error] as const)
    : ensemble
      ? HEALTH[ensemble.health]
      : [];
  const tab = ['search', 'sizes'].includes(location.view) ? 'tree' : location.view;
  return (
    <>
      <header className="top">
        <span className="brand">
          <img src="/icon.svg" alt="" width={24} height={24} />
          Zabkeeper
        </span>
        <nav aria-label="Views">
          {Object.entries(TABS).map(([view, text]) => (
            <Link
              key={view}
              view={view}
              query={view === 'tree' ? { path: ensemble?.home } : {}}
              aria-current={view === tab && 'page'}
            >
              {text}
            </Link>
          ))}
        </nav>
        <span className="installation muted" title={ensemble?.name}>
          {ensemble?.name}
        </span>
        <span role="status" aria-label="Health">
          {tone && <Badge tone={tone}>{label}</Badge>}
        </span>
      </header>
      <main ref={main} tabIndex={-1}>
        {sentence && (
          <p className="banner bad" role="alert">
            {failure && ensemble && <strong>Stale since {formatTime(readAtMs)}. </strong>}
            {sentence}
          </p>
        )}
        {(ensemble ?? !failure) && <View {...location} ensemble={ensemble} />}
      </main>
    </>
  );
}

function View({ view, query, ensemble }: Location & { ensemble: EnsembleView | undefined }): ReactNode {
  switch (view) {
    case 'ensemble':
      return ensemble && <Ensemble ensemble={ensemble} />;
    case 'tree':
      return <Tree query={query} />;
    case 'search':
      return <Search query={query} />;
    case 'sizes':
      return <Sizes query={query} />;
    case 'recipes':
      return <Recipes query={query} />;
    case 'sessions':
      return <Sessions query={query} />;
    case 'tenants':
      return <Tenants query={query} />;
    case 'history':
      return ensemble && <History query={query} ensemble={ensemble} />;
    default:
      return (
        <>
          <Heading title="Not found" />
          <Empty>The console has no such view.</Empty>
        </>
      );
  }
}

takeToken();
addEventListener('hashchange', takeToken);
addEventListener('keydown', (event) => {
  const search = document.querySelector<HTMLElement>('input[type=search]');
  if (event.key !== '/' || search === null || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  search.focus();
});
createRoot(document.querySelector('#root') ?? document.body).render(<Console />);
