import type { ReactNode } from 'react';
import type { Participant, Recipe, RecipeKind } from '../../api.ts';
import { formatAge, formatCount } from '../format.ts';
import type { Location } from '../location.ts';
import {
  Badge,
  Empty,
  Heading,
  Link,
  Loaded,
  Notes,
  Pager,
  PathLink,
  SearchBox,
  SessionLink,
  Text,
} from '../parts.tsx';
import { useRead } from '../use-read.ts';

const WORDS: Record<RecipeKind, { readonly title: string; readonly active: string; readonly waiting: string }> = {
  lock: { title: 'Lock', active: 'holds', waiting: 'waits' },
  election: { title: 'Election', active: 'leads', waiting: 'candidate' },
  service: { title: 'Service', active: 'present', waiting: '' },
};

export function Recipes({ query: { q, path, offset } }: Pick<Location, 'query'>): ReactNode {
  const read = useRead('recipes', { q, path, offset }, 2000);
  return (
    <>
      <Heading title="Recipes" about="Locks, elections and services, inferred from the names of ephemeral znodes.">
        <SearchBox view="recipes" label="Filter by path, kind or pod" />
      </Heading>
      <Loaded read={read}>
        {(list) => (
          <>
            <Notes notes={list.notes} />
            {list.total === 0 && (
              <Empty>
                {(q ?? path) === undefined
                  ? 'No client holds a lock, stands for election, or is registered.'
                  : 'Nothing matches.'}
              </Empty>
            )}
            <div className={path === undefined ? 'grid recipes' : 'stack'}>
              {list.recipes.map((recipe) => (
                <RecipeCard key={recipe.path} recipe={recipe} isInList={path === undefined} />
              ))}
            </div>
            <Pager page={list} />
          </>
        )}
      </Loaded>
    </>
  );
}

function describeTime({
  isActive,
  joinedAtMs,
  activeSinceMs,
}: Pick<Participant, 'isActive' | 'joinedAtMs' | 'activeSinceMs'>): string {
  const sinceMs = isActive ? activeSinceMs : joinedAtMs;
  if (sinceMs !== undefined) return `for ${formatAge(sinceMs)}`;
  return joinedAtMs === undefined ? '' : `queued ${formatAge(joinedAtMs)} ago`;
}

function RecipeCard({ recipe, isInList }: { recipe: Recipe; isInList: boolean }): ReactNode {
  const { kind, path, layout, total, participants } = recipe;
  const { title, active, waiting } = WORDS[kind];
  return (
    <article className={`card recipe ${kind}`}>
      <header>
        <div>
          <p className="kind">
            <strong>{title}</strong> <span className="muted">{layout}</span>
          </p>
          <h2>
            <PathLink path={path} />
          </h2>
        </div>
      </header>
      <ol className="queue">
        {participants.map(({ path, isActive, mode, label, session, ...times }) => (
          <li key={path} className={isActive ? 'active' : undefined}>
            <div>
              <p className="line">
                <Link view="tree" query={{ path }} className="label">
                  <Text>{label}</Text>
                </Link>
                <Badge tone={isActive ? 'accent' : 'plain'}>
                  {isActive ? active : waiting}
                  {mode && `, ${mode}`}
                </Badge>
                <span className="muted">{describeTime({ isActive, ...times })}</span>
              </p>
              <SessionLink session={session} />
            </div>
          </li>
        ))}
      </ol>
      {isInList && total > participants.length && (
        <p className="pager">
          <Link view="recipes" query={{ path }}>
            Show all {formatCount(total)}
          </Link>
        </p>
      )}
    </article>
  );
}
