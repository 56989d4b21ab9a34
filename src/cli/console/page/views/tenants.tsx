import type { ReactNode } from 'react';
import type { Tenant } from '../../api.ts';
import { formatBytes, formatCount, plural } from '../format.ts';
import type { Location } from '../location.ts';
import { Badge, Card, Empty, Heading, Link, Loaded, Meter, Notes, Pager, PathLink, SearchBox } from '../parts.tsx';
import { useRead } from '../use-read.ts';

export function Tenants({ query: { q, offset } }: Pick<Location, 'query'>): ReactNode {
  return (
    <>
      <Heading
        title="Tenants"
        about="Usage against limits. Connections, watches and requests count on each member, and the highest is shown."
      >
        <SearchBox view="tenants" label="Filter by name or root" />
      </Heading>
      <Loaded read={useRead('tenants', { q, offset }, 3000)}>
        {(list) => (
          <>
            <Notes notes={list.notes} />
            {list.total === 0 && <Empty>{q === undefined ? 'The ensemble has no tenants.' : 'Nothing matches.'}</Empty>}
            <div className="grid recipes">
              {list.tenants.map((tenant) => (
                <TenantCard key={tenant.name} tenant={tenant} />
              ))}
            </div>
            <Pager page={list} />
          </>
        )}
      </Loaded>
    </>
  );
}

function TenantCard({ tenant: { name, root, hasLogin, sessions, uses } }: { tenant: Tenant }): ReactNode {
  // The rate includes pings, which its limit does not count.
  const { requestsPerSecond: _, ...exact } = uses;
  const isAtLimit = Object.values(exact).some(({ used = 0, limit = Infinity }) => used >= limit);
  return (
    <Card title={name} aside={hasLogin ? isAtLimit && <Badge tone="bad">at a limit</Badge> : <Badge>no login</Badge>}>
      <div className="body">
        <p className="line">
          <PathLink path={root} />
          <Link view="sessions" query={{ tenant: name }}>
            {plural(sessions, 'session')}
          </Link>
        </p>
        <Meter name="Znodes" {...uses.znodes} format={formatCount} />
        <Meter name="Bytes" {...uses.bytes} format={formatBytes} />
        <Meter name="Connections" {...uses.connections} format={formatCount} />
        <Meter name="Watches" {...uses.watches} format={formatCount} />
        <Meter name="Requests/s, with pings" {...uses.requestsPerSecond} format={formatCount} />
      </div>
    </Card>
  );
}
