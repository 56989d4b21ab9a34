import type { OriginFields } from '../../common/admin-api.ts';
import type { TimelineJson } from '../../common/timeline.ts';

// The objects of an archive that are JSON. The archiver writes them, and every later release reads them: never rename or remove a field.

/** At `FORMAT_KEY`. */
export interface FormatObject {
  readonly format: number;
}

/** At `timelineKey`. It has the other fields of the timeline if a member has reported them. */
export interface TimelineObject extends Partial<TimelineJson> {
  readonly id: string;
  /** The id by which the members know the timeline. */
  readonly ensembleTimeline: string;
}

/** At `originsKey`, compressed. */
export interface OriginsObject {
  readonly origins: readonly OriginFields[];
}
