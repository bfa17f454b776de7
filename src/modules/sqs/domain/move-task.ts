/** A task that moves the messages of a dead-letter queue to other queues. */
export interface MoveTask {
  /** Also its TaskHandle. */
  readonly uid: string;
  /** The key that has started it. The task needs that key's rights until it ends. */
  readonly keyUid: string;
  readonly sourceUid: string;
  /** Null: each message returns to the queue that it came from. */
  readonly destinationArn: string | null;
  readonly maxPerSecond: number | null;
  readonly status: 'RUNNING' | 'COMPLETED' | 'CANCELLED' | 'FAILED';
  readonly failureReason: string | null;
  readonly moved: number;
  /** The messages at the start, as far as the key may know them. */
  readonly toMove: number;
  /** The task ends after this many, so messages that fail again do not circle for ever. */
  readonly maxMoved: number;
  readonly startedAt: Date;
}

/** The result of one step of a task. */
export interface MoveStep {
  readonly moved: number;
  readonly status: MoveTask['status'];
  readonly failureReason?: string;
  /** Until the next step. */
  readonly pauseMs?: number;
}

/** SQS lists this many tasks of a queue. */
export const KEPT_TASKS = 10;
/** The highest rate of a task, in messages a second. */
export const MAX_MOVE_RATE = 500;

/** A task in the response of ListMessageMoveTasks. */
export const taskView = (task: MoveTask, SourceArn: string): object => ({
  TaskHandle: task.status === 'RUNNING' ? task.uid : undefined,
  Status: task.status,
  SourceArn,
  DestinationArn: task.destinationArn ?? undefined,
  MaxNumberOfMessagesPerSecond: task.maxPerSecond ?? undefined,
  ApproximateNumberOfMessagesMoved: task.moved,
  ApproximateNumberOfMessagesToMove: task.toMove,
  FailureReason: task.failureReason ?? undefined,
  StartedTimestamp: task.startedAt.getTime(),
});
