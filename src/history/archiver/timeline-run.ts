import type { Logger } from '../../common/types.ts';
import type { Archiver } from '../archive/archiver.ts';
import { loadTimeline, withEnd, type TimelineCatalog } from '../archive/catalog.ts';
import type { Mark } from '../archive/layout.ts';
import type { ArchiveStore } from '../sources/archive-store.ts';
import type { Health } from './health.ts';
import type { MemberStream } from './member-stream.ts';

/** What all loops of an archiver use. */
export interface ArchiverContext {
  readonly store: ArchiveStore;
  readonly members: MemberStream;
  readonly health: Health;
  readonly logger: Logger;
  /** Since the start, for metrics. */
  readonly counts: { segments: number; bytes: number; bases: number; gaps: number };
}

/** What the loops share while one timeline is archived. */
export class TimelineRun {
  readonly archiver: Archiver;
  /** As the members report it. */
  readonly ensembleTimeline: string;
  /** The member that returned the last batch. */
  member = 0;
  readonly #store: ArchiveStore;
  #catalog: TimelineCatalog;

  constructor(store: ArchiveStore, catalog: TimelineCatalog, archiver: Archiver, ensembleTimeline: string) {
    this.#store = store;
    this.#catalog = catalog;
    this.archiver = archiver;
    this.ensembleTimeline = ensembleTimeline;
  }

  /** What was listed last, with what this archiver has stored since. */
  get catalog(): TimelineCatalog {
    this.#catalog = withEnd(this.#catalog, this.archiver.end);
    return this.#catalog;
  }

  /** Lists the timeline again, which another archiver or retention may have changed. */
  async reload(): Promise<TimelineCatalog> {
    const listed = await loadTimeline(this.#store, this.#catalog.id);
    this.#catalog = withMarks(listed, this.#catalog.marks.slice(-1));
    return this.catalog;
  }

  /** Notes a stored mark, and returns those of the same range that it makes unnecessary. */
  replaceMarks(mark: Mark): readonly Mark[] {
    const { marks, end } = this.catalog;
    const isReplaced = ({ segment, timeMs }: Mark): boolean =>
      segment >= (end.tail?.range ?? 0) && (segment - mark.segment || timeMs - mark.timeMs) < 0;
    this.#catalog = withMarks({ ...this.#catalog, marks: marks.filter((each) => !isReplaced(each)) }, [mark]);
    return marks.filter(isReplaced);
  }
}

function withMarks(catalog: TimelineCatalog, marks: readonly Mark[]): TimelineCatalog {
  const isNew = (mark: Mark): boolean =>
    !catalog.marks.some(({ segment, timeMs }) => segment === mark.segment && timeMs === mark.timeMs);
  return { ...catalog, marks: [...catalog.marks, ...marks.filter(isNew)] };
}
