import type { ReactNode } from 'react';
import type { EnsembleView, MemberView, Usage } from '../../api.ts';
import { formatBytes, formatCount, formatDuration, formatTime, UNKNOWN } from '../format.ts';
import { Badge, Card, Empty, Facts, Heading, Link, Meter, Notes, Table, Text, type Tone } from '../parts.tsx';
import { Graphs } from './graphs.tsx';

const ROLE_TONES: Record<MemberView['role'], Tone> = {
  leader: 'accent',
  standalone: 'accent',
  follower: 'plain',
  observer: 'plain',
  looking: 'warn',
  unreachable: 'bad',
};

export function Ensemble({ ensemble }: { ensemble: EnsembleView }): ReactNode {
  const { members, conditions, backups, ranges, roleChanges, notes } = ensemble;
  const leader = members.find(({ role }) => ROLE_TONES[role] === 'accent');
  const serving = members.filter(
    ({ role, sickness }) => role !== 'looking' && role !== 'unreachable' && sickness === undefined,
  );
  return (
    <>
      <Heading
        title="Ensemble"
        about={`${serving.length} of ${members.length} members serve.${leader ? ` ${leader.name} leads, with ${formatCount(leader.znodes)} znodes.` : ''}`}
      />
      <div className="grid members">
        {members.map((member) => (
          <Member key={member.name} member={member} />
        ))}
      </div>
      <Notes notes={notes} />
      <Graphs />
      {conditions && (
        <Card title="Conditions">
          <Table label="Conditions" columns={['Condition', 'Status', 'Reason', 'Message']}>
            {conditions.map(({ type, status, reason, message }) => (
              <tr key={type}>
                <th scope="row">{type}</th>
                <td>
                  <Badge tone={status === 'True' ? 'good' : 'warn'}>{status}</Badge>
                </td>
                <td>{reason}</td>
                <td className="wide muted">
                  <Text>{message}</Text>
                </td>
              </tr>
            ))}
          </Table>
        </Card>
      )}
      <div className="grid tables">
        {roleChanges.length > 0 && (
          <Card title="Role changes">
            <Table label="Role changes" columns={['Seen at', 'Member', 'Was', 'Became']}>
              {roleChanges.map(({ atMs, member, from, to }) => (
                <tr key={`${atMs} ${member} ${to}`}>
                  <td>{formatTime(atMs)}</td>
                  <td>{member}</td>
                  <td className="muted">{from}</td>
                  <td>
                    <Badge tone={ROLE_TONES[to]}>{to}</Badge>
                  </td>
                </tr>
              ))}
            </Table>
          </Card>
        )}
        <Card title="Restorable" aside={ranges.length > 0 && <Link view="history">History</Link>}>
          {ranges.length === 0 ? (
            <Empty>This console knows no archive with a restorable range.</Empty>
          ) : (
            <Table label="Restorable ranges" columns={['From', 'To']}>
              {ranges.map(({ fromZxid, fromTime, toZxid, toTime }) => (
                <tr key={fromZxid}>
                  <td>
                    {formatTime(fromTime)}
                    <div className="mono muted">{fromZxid}</div>
                  </td>
                  <td>
                    {formatTime(toTime)}
                    <div className="mono muted">{toZxid}</div>
                  </td>
                </tr>
              ))}
            </Table>
          )}
        </Card>
        {backups && (
          <Card title="Backups">
            {backups.length === 0 ? (
              <Empty>None. kubectl zab backup takes one.</Empty>
            ) : (
              <Table label="Backups" columns={['Backup', 'Phase', 'Completed', '#Size']}>
                {backups.map(({ name, phase = 'Pending', completedAt, sizeBytes }) => (
                  <tr key={name}>
                    <th scope="row">{name}</th>
                    <td>
                      <Badge tone={phase === 'Complete' ? 'good' : 'warn'}>{phase}</Badge>
                    </td>
                    <td>{formatTime(completedAt)}</td>
                    <td className="number">{formatBytes(sizeBytes)}</td>
                  </tr>
                ))}
              </Table>
            )}
          </Card>
        )}
      </div>
    </>
  );
}

function Member({ member }: { member: MemberView }): ReactNode {
  const {
    name,
    role,
    problem,
    sickness,
    divergence,
    zxid = UNKNOWN,
    lag,
    clients,
    uptimeMs,
    version,
    data,
    memory,
    disk,
    certificates = [],
  } = member;
  return (
    <Card title={name} aside={<Badge tone={ROLE_TONES[role]}>{role}</Badge>}>
      {problem === undefined ? (
        <div className="body">
          {sickness !== undefined && (
            <p>
              <Badge tone="bad">sick</Badge> <Text>{sickness}</Text>.
            </p>
          )}
          {divergence && (
            <p>
              <Badge tone="warn">diverged</Badge> On {formatTime(divergence.atMs)}, its tree differed from that of a
              quorum: <Text>{divergence.evidence}</Text>. It set its files aside to synchronize from the leader.
            </p>
          )}
          <Facts
            facts={{
              Clients: (
                <Link view="sessions" query={{ q: name }}>
                  {formatCount(clients)}
                </Link>
              ),
              Lag: formatCount(lag),
              Up: formatDuration(uptimeMs),
              Zxid: <span className="mono">{zxid}</span>,
            }}
          />
          <Bytes name="Data" usage={data} />
          <Bytes name="Memory" usage={memory} />
          <Bytes name="Disk" usage={disk} />
          {certificates.map(({ store, notAfter }) => (
            <p key={store} className="line">
              <span>Certificate, {store}</span>
              {Date.parse(notAfter) < Date.now() ? (
                <Badge tone="bad">expired</Badge>
              ) : (
                <span className="muted">until {formatTime(notAfter)}</span>
              )}
            </p>
          ))}
          <p className="line">
            <span>Version</span>
            <span className="muted">{version ?? UNKNOWN}</span>
          </p>
        </div>
      ) : (
        <Empty>
          It does not answer (<Text>{problem}</Text>). Check that it runs and can be reached from here.
        </Empty>
      )}
    </Card>
  );
}

function Bytes({ name, usage }: { name: string; usage: Usage | undefined }): ReactNode {
  return usage && <Meter name={name} used={usage.bytes} limit={usage.bytesMax} format={formatBytes} />;
}
