import { useId, useRef, type ReactNode } from 'react';
import type { Installation } from '../../api.ts';
import type { Query } from '../location.ts';

const PRESETS = { '15 min': '-15m', '1 h': '-1h', '6 h': '-6h', '24 h': '-24h' };
const OPERATIONS = ['create', 'setData', 'setAcl', 'delete'];

type Values = Readonly<Record<'source' | 'path' | 'show' | 'at' | 'until' | 'user' | 'op', string | undefined>>;

export function HistoryForm({
  values,
  sources,
  onShow,
}: {
  values: Values;
  sources: Installation['sources'];
  onShow: (values: Query) => void;
}): ReactNode {
  const { source, path, show, at, until, user, op } = values;
  const submit = (form: HTMLFormElement | null, period?: Query): void =>
    onShow({ ...(Object.fromEntries(new FormData(form ?? undefined)) as Query), ...period, show });
  const presets = Object.entries(show === 'changes' ? { ...PRESETS, All: undefined } : PRESETS);
  return (
    <form
      className="card fields"
      onSubmit={(event) => {
        event.preventDefault();
        submit(event.currentTarget);
      }}
    >
      <label>
        Source
        <select name="source" defaultValue={source}>
          {sources.map(({ id, label }) => (
            <option key={id} value={id}>
              {label}
            </option>
          ))}
        </select>
      </label>
      <label>
        Path
        <input name="path" defaultValue={path} spellCheck={false} />
      </label>
      {show === 'changes' && (
        <>
          <label>
            User
            <input name="user" defaultValue={user} placeholder="any user, address or session" spellCheck={false} />
          </label>
          <label>
            Operation
            <select name="op" defaultValue={op}>
              <option value="">any</option>
              {OPERATIONS.map((each) => (
                <option key={each}>{each}</option>
              ))}
            </select>
          </label>
        </>
      )}
      <div className="period">
        <PointField
          label={show === 'tree' ? 'At' : 'Since'}
          name="at"
          value={at}
          hint={show === 'changes' ? 'the beginning' : 'latest'}
        />
        {show !== 'tree' && (
          <PointField label="Until" name="until" value={until} hint={show === 'diff' ? 'now' : 'latest'} />
        )}
        <div className="choice" role="group" aria-label="Time before now">
          {presets.map(([text, point]) => (
            <button
              key={text}
              type="button"
              aria-current={point === at && until === undefined}
              onClick={({ currentTarget }) => submit(currentTarget.form, { at: point, until: undefined })}
            >
              {text}
            </button>
          ))}
        </div>
        <button className="button primary">Show</button>
      </div>
    </form>
  );
}

/** A point as text, which the browser's own picker can fill in. That picker knows no zone, so its time counts as UTC. */
function PointField({
  label,
  name,
  value,
  hint,
}: {
  label: string;
  name: string;
  value: string | undefined;
  hint: string;
}): ReactNode {
  const id = useId();
  const text = useRef<HTMLInputElement>(null);
  const picker = useRef<HTMLInputElement>(null);
  const open = (): void => {
    if (picker.current === null) return;
    const typed = text.current?.value ?? '';
    const timeMs = /^\d{4}-/.test(typed) ? Date.parse(typed) : Number.NaN;
    picker.current.value = new Date(Number.isNaN(timeMs) ? Date.now() : timeMs).toISOString().slice(0, 16);
    picker.current.showPicker();
  };
  return (
    <div className="point">
      <label htmlFor={id}>{label}</label>
      <input ref={text} id={id} name={name} defaultValue={value} placeholder={hint} spellCheck={false} />
      <button type="button" onClick={open} aria-label={`Pick a time in UTC: ${label}`} title="Pick a time in UTC">
        <svg viewBox="0 0 16 16" width={16} height={16} aria-hidden>
          <path d="M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v3M10.5 2v3" />
        </svg>
      </button>
      <input
        ref={picker}
        type="datetime-local"
        tabIndex={-1}
        aria-hidden
        onChange={({ currentTarget: { value: picked } }) => {
          if (text.current !== null) text.current.value = picked && `${picked}:00Z`;
        }}
      />
    </div>
  );
}
