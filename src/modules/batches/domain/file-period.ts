import { DAY_MS, HOUR_MS } from '#lib/time/units.js';
import { millisecondsOf } from '#model/events/record-time.js';
import type { FilePartitioning } from '#model/subscriptions/batch-settings.js';
import { folderOf, hourOf } from './layout.js';
import type { FileEvent } from './ports.js';

/** A timestamp that is further ahead says nothing about the time of its event. */
const MAX_SKEW_MS = HOUR_MS;

/**
 * Decides the hour of one file, and before which event the file ends (docs/design/files.md). All
 * times are Unix milliseconds.
 *
 * The first event that is neither late nor without a usable timestamp sets the hour. Those others
 * stay with their neighbours, so each period causes one cut at most.
 */
export class FilePeriod {
  private decided: number | undefined;
  private endsAt = -Infinity;
  private hasLateEvents = false;
  private readonly lateBefore: number;

  /** @param notBefore an hour; the file goes to no earlier one */
  constructor(
    private readonly partitionBy: FilePartitioning,
    private readonly openedAt: number,
    private readonly notBefore = 0,
  ) {
    this.lateBefore = partitionBy === 'day' ? notBefore - (notBefore % DAY_MS) : notBefore;
  }

  /** Further events cannot give the file an earlier hour than this. */
  get earliestHour(): number {
    return this.decided ?? this.notBefore;
  }

  /** The hour of the file if it ends now. */
  get hour(): number {
    if (this.decided !== undefined || this.hasLateEvents) return this.earliestHour;
    return Math.max(this.notBefore, hourOf(this.openedAt));
  }

  /** Takes the events before the first one of a later period. @returns how many they are */
  admit(events: readonly FileEvent[], now: number): number {
    for (let index = 0; index < events.length; index += 1) {
      const { timestamp } = events[index]!.record;
      if (timestamp < this.endsAt || timestamp < 0) continue;
      const stated = millisecondsOf(timestamp);
      if (stated > now + MAX_SKEW_MS) continue;
      const time = Math.min(stated, now);
      if (this.decided === undefined) this.decide(time);
      else if (time >= this.endsAt) return index;
    }
    return events.length;
  }

  private decide(time: number): void {
    if (time < this.lateBefore) {
      this.hasLateEvents = true;
      return;
    }
    this.decided = Math.max(this.notBefore, hourOf(time));
    this.endsAt = folderOf(this.partitionBy, this.decided).endsAt ?? Infinity;
  }
}
