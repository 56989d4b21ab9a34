import { diffLines } from 'diff';
import { useState, type ReactNode } from 'react';
import type { Difference, PastValue } from '../../api.ts';
import { bytesOf, hexDump, indentJson } from '../data.tsx';
import { visible } from '../format.ts';
import { Badge, Text, type Tone } from '../parts.tsx';

/** A comparison of values that have nothing in common takes quadratic time. */
const DIFF_TIMEOUT_MS = 100;

/** A row that opens to the lines that have changed. */
export function Entry({
  difference,
  series,
  about = '',
  isOpen,
  children,
}: {
  difference: Difference;
  /** If the difference is the newest of several: what they have in common. */
  series?: { readonly path: string; readonly text: string } | undefined;
  about?: string;
  isOpen: boolean;
  children: ReactNode;
}): ReactNode {
  const { type, path, before, after, summary } = difference;
  const [isShown, setShown] = useState(isOpen);
  const tone: Tone = before === undefined ? 'good' : after === undefined ? 'bad' : 'warn';
  return (
    <details open={isShown} onToggle={({ currentTarget }) => setShown(currentTarget.open)}>
      <summary>
        <Badge tone={tone}>{type}</Badge>
        <span className="mono">
          <Text>{series?.path ?? path}</Text>
        </span>
        {series && <strong>{series.text}</strong>}
        {summary !== undefined && !series && (
          <span className="mono change">
            <Text>{summary}</Text>
          </span>
        )}
        <span className="muted">
          <Text>{about}</Text>
        </span>
      </summary>
      {isShown && (
        <>
          {series && (
            <p className="actions">
              <span>
                The last one, of <Text>{path}</Text>:
              </span>
            </p>
          )}
          <Lines before={linesOf(before)} after={linesOf(after)} />
          <p className="actions">{children}</p>
        </>
      )}
    </details>
  );
}

function linesOf(value: PastValue | undefined): string {
  if (value === undefined) return '';
  const { data, dataBase64, acl = [], isCut } = value;
  const content =
    dataBase64 === undefined ? (indentJson(data ?? 'null') ?? data) : hexDump(bytesOf(value) ?? new Uint8Array());
  return `${content}${isCut === true ? '\n(only the beginning is compared)' : ''}\nACL ${acl.join(', ')}\n`;
}

function Lines({ before, after }: { before: string; after: string }): ReactNode {
  const parts = diffLines(before, after, { timeout: DIFF_TIMEOUT_MS }) ?? [
    { value: before, removed: true, added: false },
    { value: after, removed: false, added: true },
  ];
  return (
    <pre className="diff" tabIndex={0} role="group" aria-label="Difference">
      {parts.map(({ value, added, removed }, index) => {
        const [Tag, sign] = added
          ? (['ins', '+'] as const)
          : removed
            ? (['del', '−'] as const)
            : (['span', ' '] as const);
        return <Tag key={index}>{visible(value.replace(/\n$/, '').replaceAll(/^/gm, `${sign} `))}</Tag>;
      })}
    </pre>
  );
}
