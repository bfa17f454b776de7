import type { LoggerService } from '@nestjs/common';

import type { PeriodicTask } from '#lib/async/periodic-task.js';
import type { TaskRunner } from '#lib/async/task-runner.js';
import type { LogSubject } from '../domain/log-subject.js';

/** For each type of line, so that many failures hide no loss. One more line sums up the rest. */
const LINES_PER_MINUTE = 20;
const IDS_PER_SUM = 5;

type Level = 'log' | 'warn';

/** The lines of one type in the present minute. */
interface Sum {
  readonly level: Level;
  readonly noun: string;
  lines: number;
  /** The ids that got no line. */
  readonly others: Set<string>;
}

/** Keeps the log short when the same thing happens to many subscriptions. */
export class SummedLog {
  private readonly recent = new Map<string, Sum>();
  private readonly summing: PeriodicTask;

  /** @param what names the lines, such as `alerts` */
  constructor(
    private readonly logger: Pick<LoggerService, Level>,
    private readonly kind: string,
    what: string,
    tasks: TaskRunner,
  ) {
    this.summing = tasks.add({
      name: `Summing up the ${what} of ${kind} subscriptions`,
      everyMs: 60_000,
      isNeeded: () => this.recent.size > 0,
      run: () => this.sumUp(),
      lastSaveMs: 100,
    });
  }

  /** Logs a line, or counts its subject. A line without a subject is always logged. */
  write(level: Level, text: string, subject?: LogSubject): void {
    if (subject === undefined) return void this.logger[level](text);
    const { id, did, noun = `${this.kind} subscription` } = subject;
    const sum = this.recent.getOrInsert(did, { level, noun, lines: 0, others: new Set() });
    if ((sum.lines += 1) <= LINES_PER_MINUTE) this.logger[level](text);
    else sum.others.add(id);
    this.summing.start();
  }

  private sumUp(): void {
    for (const [did, { level, noun, others }] of this.recent) {
      const { size } = others;
      if (size === 0) continue;
      const subject = `${size} more ${noun}${size === 1 ? '' : 's'}`;
      const ids = [...others].slice(0, IDS_PER_SUM).join(', ') + (size > IDS_PER_SUM ? ', …' : '');
      this.logger[level](`${subject} ${did} in the last minute: ${ids}`);
    }
    this.recent.clear();
  }
}
