import type { CommandFields } from '../../../common/admin-api.ts';
import { RECORDER_PARAMETERS, type RecorderResponse } from '../../../common/recorder.ts';
import type { ServerView } from '../server-view.ts';

const CHILD_LISTS_MAX = 10;

export function recorderFields(view: ServerView, query: URLSearchParams): CommandFields<RecorderResponse> {
  const [since, until] = [query.get(RECORDER_PARAMETERS.sinceMs), query.get(RECORDER_PARAMETERS.untilMs)];
  if ([since, until].some((time) => time !== null && !/^\d+$/.test(time)))
    return { error: 'since and until must be milliseconds since 1970' };
  const record = view.recorder.read({
    sinceMs: since === null ? undefined : Number(since),
    untilMs: until === null ? undefined : Number(until),
    session: query.get(RECORDER_PARAMETERS.session) ?? undefined,
  });
  const bytesMax = view.config.frameBytesMax;
  const lists = view
    .inspect()
    .longestChildLists(CHILD_LISTS_MAX)
    .filter(({ bytes }) => bytes > bytesMax / 2);
  return {
    ...record,
    largeChildLists: lists.map(({ path, children, bytes }) => ({ path, children, bytes, bytesMax })),
  };
}
