import type { LaneContents } from './lane-contents.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneKind } from './lane-options.js';
import type { LaneOrder } from './lane-order.js';
import type { LaneOutcomes } from './lane-outcomes.js';
import type { LanePosition } from './lane-position.js';
import type { LaneRows } from './lane-rows.js';
import type { LaneRules } from './lane-rules.js';
import type { LaneReading } from './lane-reading.js';

/** The internal parts of a lane. `Lane` shares them only with its rules and subclasses. */
export interface LaneParts {
  readonly kind: LaneKind;
  readonly position: LanePosition;
  readonly journal: LaneJournal;
  readonly rules: LaneRules;
  readonly order: LaneOrder;
  readonly rows: LaneRows;
  readonly contents: LaneContents;
  readonly reading: LaneReading;
  readonly outcomes: LaneOutcomes;
}
